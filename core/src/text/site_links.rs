//! Follows the symlinks of a site that travels.
//!
//! A symlink in a copied folder is data, and may point anywhere. But a symlink that ccm reads
//! through must stay inside the site, since another machine has other files around it. Senders and
//! targets both ask [`follow`].

use alloc::format;
use alloc::string::String;

use super::walk::Walk;
use crate::error::{Error, Result};

/// Stands for the top of the site. No target contains NUL, so a path that has left cannot return.
const TOP: &str = "/\0";
/// The maximum number of symlinks on a path, as in the kernel.
const MOST_LINKS: usize = 40;

/// The name that `name` leads to, which need not exist. Both are relative to the top of the site,
/// whose own name is empty. `target_of` gives the target of each name that is a symlink.
///
/// # Errors
/// If a symlink leads out of the site, even for a moment, or the symlinks form a loop.
pub fn follow(name: &str, target_of: &mut dyn FnMut(&str) -> Option<String>) -> Result<String> {
    let mut walk = Walk::new(format!("{TOP}/{name}").as_bytes());
    let (mut last_link, mut count) = (None, 0);
    loop {
        let is_end = !walk.advance();
        let here = String::from_utf8_lossy(walk.here()).into_owned();
        let Some(inner) = here.strip_prefix(TOP) else {
            // A `..` in the name itself is left to `text::folder`.
            return last_link.map_or_else(|| Ok(name.into()), |link| Err(leads_out(link)));
        };
        let inner = inner.trim_start_matches('/');
        if is_end {
            return Ok(inner.into());
        }
        if let Some(target) = target_of(inner).filter(|_| !inner.is_empty()) {
            count += 1;
            if count > MOST_LINKS {
                let text = format!("{name} leads through more than {MOST_LINKS} symlinks");
                return Err(Error::invalid(text));
            }
            walk.follow(target.as_bytes());
            last_link = Some(format!("{inner} -> {target}"));
        }
    }
}

fn leads_out(link: String) -> Error {
    Error::invalid(format!(
        "the symlink {link} leads out of the site, so it is not followed on another machine: make \
         it a relative link to a file of the site, or name its target in the manifest"
    ))
}

#[cfg(test)]
mod tests {
    use alloc::string::ToString;

    use super::*;

    fn end_of(name: &str) -> Result<String> {
        follow(name, &mut |link| {
            let target = match link {
                "roles/current" => "base",
                "roles/base/motd" => "../../files/motd",
                "own" => ".",
                "up" => "..",
                "back" => "../site/files",
                "sly" => "own/../files",
                "absolute" => "/files",
                "loop" => "loop",
                _ => return None,
            };
            Some(target.into())
        })
    }

    #[test]
    fn links_inside_the_site_are_followed() {
        for (name, end) in [
            ("files/motd", "files/motd"),
            ("roles/current/motd", "files/motd"),
            ("./roles//current/missing", "roles/base/missing"),
            ("own/own", ""),
        ] {
            assert_eq!(end_of(name).unwrap(), end);
        }
    }

    #[test]
    fn a_link_that_leaves_the_site_is_named() {
        for name in ["up", "back/motd", "absolute", "own/absolute/motd", "sly"] {
            let error = end_of(name).unwrap_err().to_string();
            assert!(error.contains("leads out of the site"), "{name}: {error}");
        }
        let error = end_of("back/motd").unwrap_err().to_string();
        assert!(error.starts_with("the symlink back -> ../site/files"));
    }

    #[test]
    fn a_loop_is_an_error() {
        assert!(end_of("loop").unwrap_err().to_string().contains("40"));
    }
}
