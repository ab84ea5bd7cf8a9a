# The real dnf, with packages that a case builds.

# empty_dnf: the real dnf and rpm as the only package manager, with one source, /srv/main.
empty_dnf() {
    need dnf rpm rpmbuild createrepo_c
    rm /usr/bin/apt-get
    mkdir -p /etc/yum.repos.d /etc/dnf/vars /srv/main && echo 1 >/etc/dnf/vars/releasever
    printf '[main]\nmodule_platform_id=platform:none\n' >/etc/dnf/dnf.conf
    printf '[ours]\nname=ours\nbaseurl=%s\ngpgcheck=0\n' "${1:-file:///srv/main}" >/etc/yum.repos.d/ours.repo
}
# rpm_of NAME VERSION [TAG...]: adds a package to /srv/main. It also has ./NAME/opt/NAME, if that exists.
rpm_of() {
    printf '%s\n' "Name: $1" "Version: $2" 'Release: 1' "Summary: ${SUMMARY:-test}" 'License: MIT' 'BuildArch: noarch' "${@:3}" %description %files >p.spec
    [ ! -e "$1/opt/$1" ] || printf '%s\n' "/opt/$1" %install "cp -r $PWD/$1/opt %{buildroot}" >>p.spec
    quietly rpmbuild -bb --define '_rpmdir /srv/main' p.spec
}
