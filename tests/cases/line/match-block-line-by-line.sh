# Writes a Match block of sshd with one line resource for each line and no indentation: in one run, and with one call for each.
# Right: its settings hold for that group only. Root keeps its shell.
need sshd
mkdir -p /run/sshd; ssh-keygen -A >/dev/null; groupadd sftp; useradd -G sftp upload
has() { sshd -T -C "user=$1,host=a,addr=127.0.0.1" | grep -qix "$2" || fail "$1 lacks '$2': $(cat /etc/ssh/sshd_config)"; }
manifest <<'END'
- line:
    name: /etc/ssh/sshd_config
    each: [Match Group sftp, ForceCommand internal-sftp, AllowTcpForwarding no]
    line: "{{ Item }}"
END
echo 'UsePAM yes' >/etc/ssh/sshd_config
applies; stable
has root 'forcecommand none'; has root 'allowtcpforwarding yes'; has upload 'allowtcpforwarding no'

echo 'UsePAM yes' >/etc/ssh/sshd_config
for line in 'Match Group sftp' 'ChrootDirectory /srv' 'AllowUsers root upload'; do
    ends 0 ccm ensure line /etc/ssh/sshd_config --line "$line"
done
grep -q 'applies to everybody' out.txt || fail "no warning for the last line: $(cat out.txt)"
has root 'chrootdirectory none'; has root 'allowusers root'; has upload 'chrootdirectory /srv'
