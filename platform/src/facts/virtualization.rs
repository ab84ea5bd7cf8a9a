//! Recognises virtual machines, containers and their hosts. To add a system, add a row of evidence.

use std::path::Path;

use super::Roots;
use super::platform::os_release;

/// The virtualization system and this machine's role in it (`guest` or `host`). Empty if unknown.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Guest {
    pub(super) system: &'static str,
    pub(super) role: &'static str,
}

pub(super) fn detect(roots: &Roots) -> Guest {
    let found = evidence(roots);
    let strongest = |column: fn(&Guest) -> &'static str| {
        let mut names = found.iter().map(column);
        names.find(|name| !name.is_empty()).unwrap_or_default()
    };
    Guest {
        system: strongest(|guest| guest.system),
        role: strongest(|guest| guest.role),
    }
}

/// All that the machine's files suggest, strongest first. Some evidence shows only a system or only
/// a role.
fn evidence(roots: &Roots) -> Vec<Guest> {
    let exists = |base: &str, name: &str| Path::new(&format!("{base}/{name}")).exists();
    let proc = |name: &str| roots.proc(name).unwrap_or_default();
    let [groups, status, modules] = ["self/cgroup", "self/status", "modules"].map(proc);
    let variables = proc("1/environ");
    let has_lxc = exists(&roots.root, "usr/bin/lxc-version") && roots.proc("self/cgroup").is_some();
    let cpus = roots.cpuinfo();
    #[rustfmt::skip]
    let rows = [
        ("docker",        "guest", exists(&roots.root, ".dockerenv")),
        ("podman",        "guest", exists(&roots.root, "run/.containerenv")),
        ("systemd-nspawn", "guest", variables.contains("container=systemd-nspawn")),
        ("rkt",           "host",  os_release(roots).get("ID") == "coreos"),
        ("lxc",           "guest", groups.contains("lxc")),
        ("docker",        "guest", groups.contains("docker")),
        ("rkt",           "guest", groups.contains("machine-rkt")),
        ("lxc",           "host",  has_lxc),
        ("lxc",           "guest", variables.contains("container=lxc")),
        ("linux-vserver", "",      status.contains("s_context:") || status.contains("VxID:")),
        ("openvz",        "host",  exists(&roots.proc, "bc/0")),
        ("openvz",        "guest", exists(&roots.proc, "vz")),
        ("",              "guest", proc("bus/pci/devices").contains("virtio-pci")),
        ("kvm",           "guest", cpus.contains("QEMU Virtual CPU")),
        ("kvm",           "guest", cpus.contains("Common KVM processor")),
        ("kvm",           "guest", cpus.contains("Common 32-bit KVM processor")),
        ("kvm",           "host",  modules.contains("kvm")),
        ("hyperv",        "guest", modules.contains("hv_util")),
        ("vbox",          "host",  modules.contains("vboxdrv")),
        ("vbox",          "guest", modules.contains("vboxguest")),
        ("vmware",        "guest", modules.contains("vmware")),
        ("xen",           "host",  proc("xen/capabilities").contains("control_d")),
        ("xen",           "guest", exists(&roots.proc, "xen")),
    ];
    let if_seen = |(system, role, is_seen): (_, _, bool)| is_seen.then_some(Guest { system, role });
    rows.into_iter().filter_map(if_seen).collect()
}
