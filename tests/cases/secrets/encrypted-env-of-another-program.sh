# The repository has a .env that sops has encrypted (shortened here), for its containers. The manifest reads none of it.
# Right: the run works.
printf '%s\n' 'DB_PASSWORD=ENC[AES256_GCM,data:1BNUKMX51xnq,iv:5lQ4ve7ElMSSZ/8HvbwANX2ubUMAcv4vLMWOWs/At+E=,tag:56/2M4cErvK5rzVXdLGyHA==,type:str]' sops_version=3.13.1 >.env
manifest <<<'- file: [/srv/home: {ensure: present, content: "{{ Environ.HOME }}"}]'
works
has_text /srv/home /root
