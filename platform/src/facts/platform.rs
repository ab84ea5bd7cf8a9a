//! Recognises the distribution by its release files. The first file found wins.

use ccm_core::text::os_release::OsRelease;

use super::Roots;

/// A distribution. Texts are empty if they are unknown.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Distribution {
    pub(super) name: String,
    pub(super) version: String,
    pub(super) family: String,
}

pub(super) fn detect(roots: &Roots) -> Distribution {
    let release = os_release(roots);
    let (name, version) = named(roots, &release).unwrap_or_default();
    let family = family(&name)
        .or_else(|| release.get("ID_LIKE").split(' ').find_map(family))
        .unwrap_or_default();
    Distribution {
        name,
        version,
        family: family.to_owned(),
    }
}

/// Detects the distribution's name and version.
fn named(roots: &Roots, release: &OsRelease) -> Option<(String, String)> {
    let found = OWN_FILES.iter().find_map(|(name, identify)| {
        let text = roots.etc(name).filter(|text| !text.trim().is_empty())?;
        Some(identify(&text, roots))
    });
    found.or_else(|| by_release_files(roots, release))
}

/// Finds the name and the version, given the text of a distribution's own file.
type Identify = fn(&str, &Roots) -> (String, String);

/// The files in /etc that win over `os-release`, strongest first.
#[rustfmt::skip]
const OWN_FILES: &[(&str, Identify)] = &[
    ("oracle-release",     |text, _| ("oracle".into(), version_of(text))),
    ("enterprise-release", |text, _| ("oracle".into(), version_of(text))),
    ("slackware-version",  |text, _| ("slackware".into(), slackware_version(text))),
    ("debian_version",     debian),
    ("neokylin-release",   |text, _| (red_hat(text), version_of(text))),
    ("redhat-release",     |text, _| (red_hat(text), version_of(text))),
    ("system-release",     |text, _| (red_hat(text), version_of(text))),
    ("gentoo-release",     |text, _| ("gentoo".into(), version_of(text))),
    ("SuSE-release",       |text, _| suse(text)),
    ("arch-release",       |_, roots| ("arch".into(), lsb(roots).get("DISTRIB_RELEASE").into())),
    ("alpine-release",     |text, _| ("alpine".into(), first_line(text).into())),
];

/// Reads `os-release`, or the files of older systems.
fn by_release_files(roots: &Roots, release: &OsRelease) -> Option<(String, String)> {
    let pair = |release: &OsRelease, name, version| {
        (
            release.get(name).to_ascii_lowercase(),
            release.get(version).to_owned(),
        )
    };
    let (name, version) = match release.get("ID") {
        "" => ["lsb-release", "openwrt_release"].iter().find_map(|file| {
            let found = pair(
                &OsRelease::parse(&roots.etc(file)?),
                "DISTRIB_ID",
                "DISTRIB_RELEASE",
            );
            Some(found).filter(|(name, _)| !name.is_empty())
        })?,
        "amzn" => ("amazon".to_owned(), release.get("VERSION_ID").to_owned()),
        name => (name.to_owned(), release.get("VERSION_ID").to_owned()),
    };
    Some((name, version))
}

/// Identifies Debian, or a derivative that keeps `debian_version` and records its own name in
/// another file.
fn debian(text: &str, roots: &Roots) -> (String, String) {
    let (lsb, release) = (lsb(roots), os_release(roots));
    let (vendor, vendor_version) = (lsb.get("DISTRIB_ID"), lsb.get("DISTRIB_RELEASE"));
    let (id, version) = (release.get("ID"), release.get("VERSION_ID"));
    let is_pi = std::fs::metadata(format!("{}/usr/bin/raspi-config", roots.root)).is_ok();
    #[rustfmt::skip]
    let derivatives = [
        (vendor.contains("Cumulus"),                   ["cumuluslinux", vendor_version]),
        (vendor == "LinuxMint",                        ["linuxmint", vendor_version]),
        (vendor == "Ubuntu",                           ["ubuntu", vendor_version]),
        (matches!(vendor, "Deepin" | "Kylin" | "uos"), [vendor, vendor_version]),
        // Small images have no lsb-release.
        (matches!(id, "linuxmint" | "ubuntu"),         [id, version]),
        (is_pi,                                        ["raspbian", first_line(text)]),
    ];
    let found = derivatives.into_iter().find(|(applies, _)| *applies);
    let [name, version] = found.map_or(["debian", first_line(text)], |(_, names)| names);
    (name.into(), version.into())
}

fn lsb(roots: &Roots) -> OsRelease {
    OsRelease::parse(&roots.etc("lsb-release").unwrap_or_default())
}

fn slackware_version(text: &str) -> String {
    first_line(&text.to_ascii_lowercase()).replace("slackware ", "")
}

fn red_hat(text: &str) -> String {
    let text = text.to_ascii_lowercase();
    if text.contains("red hat") {
        "redhat".to_owned()
    } else {
        text.split_whitespace().next().unwrap_or("").to_owned()
    }
}

/// The version that follows `release `.
fn version_of(text: &str) -> String {
    let text = text.to_ascii_lowercase();
    if text.contains("rawhide") {
        return "rawhide".to_owned();
    }
    let after = text.split_once("release ").map_or("", |(_, after)| after);
    after[..after
        .find(|letter: char| !letter.is_ascii_digit() && letter != '.')
        .unwrap_or(after.len())]
        .to_owned()
}

fn suse(text: &str) -> (String, String) {
    let value = |name: &str| {
        let line = text
            .lines()
            .find_map(|line| line.split_once('=').filter(|(key, _)| key.trim() == name));
        line.map(|(_, value)| value.trim().to_owned())
    };
    let name = if text.to_ascii_lowercase().contains("opensuse") {
        "opensuse"
    } else {
        "suse"
    };
    let version = [value("VERSION"), value("PATCHLEVEL")]
        .into_iter()
        .flatten()
        .collect::<Vec<_>>()
        .join(".");
    (name.to_owned(), version)
}

fn first_line(text: &str) -> &str {
    text.lines().next().unwrap_or("").trim()
}

/// Maps a distribution ID, such as an entry of `ID_LIKE`, to its family.
fn family(name: &str) -> Option<&'static str> {
    Some(match name {
        "debian" | "ubuntu" | "linuxmint" | "raspbian" | "Kylin" | "cumuluslinux" | "uos"
        | "Deepin" => "debian",
        "fedora" => "fedora",
        "oracle"
        | "centos"
        | "redhat"
        | "rhel"
        | "scientific"
        | "enterpriseenterprise"
        | "amazon"
        | "xenserver"
        | "cloudlinux"
        | "ibm_powerkvm"
        | "rocky"
        | "almalinux" => "rhel",
        "suse"
        | "opensuse"
        | "opensuse-leap"
        | "opensuse-tumbleweed"
        | "opensuse-tumbleweed-kubic"
        | "sles"
        | "sled"
        | "caasp" => "suse",
        "gentoo" => "gentoo",
        "slackware" => "slackware",
        "arch" => "arch",
        "exherbo" => "exherbo",
        "alpine" => "alpine",
        "coreos" => "coreos",
        "solus" => "solus",
        "neokylin" => "neokylin",
        "anolis" => "anolis",
        "openwrt" | "lede" => "openwrt",
        _ => return None,
    })
}

pub(super) fn os_release(roots: &Roots) -> OsRelease {
    let text = roots
        .etc("os-release")
        .or_else(|| super::text(&format!("{}/usr/lib/os-release", roots.root)));
    OsRelease::parse(&text.unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn red_hat_style_files_name_and_number() {
        let text = "Red Hat Enterprise Linux release 9.3 (Plow)";
        assert_eq!(
            (red_hat(text).as_str(), version_of(text).as_str()),
            ("redhat", "9.3")
        );
        assert_eq!(version_of("Fedora release 41 (Rawhide)"), "rawhide");
        assert_eq!(version_of("nothing"), "");
    }

    #[test]
    fn suse_has_its_version_in_two_lines() {
        let text = "SUSE Linux Enterprise Server 11 (x86_64)\nVERSION = 11\nPATCHLEVEL = 4\n";
        assert_eq!(suse(text), ("suse".to_owned(), "11.4".to_owned()));
    }

    #[test]
    fn quotes_of_both_kinds_are_stripped() {
        let release = OsRelease::parse("# image\nID='buildroot'\nNAME=\"B\"\nVERSION_ID=1\n\0\n");
        assert_eq!(
            (
                release.get("ID"),
                release.get("NAME"),
                release.get("VERSION_ID")
            ),
            ("buildroot", "B", "1")
        );
    }
}
