//! The real dpkg and apk judge the order of random versions.

use std::cmp::Ordering;
use std::process::Command;

use ccm_core::resource::package::version;

use crate::dice::Dice;

/// The fields of a version in their order, each with its choices between `|`.
type Form = &'static [&'static str];

const DEBIAN_PIECE: &str = "||.|.0|.1|.01|.10|0|9|~|~~|~rc|+|+b|a|z|A|.a|99999999999999999999";
#[rustfmt::skip]
const DEBIAN: Form = &[
    "|||0:|1:|01:|10:", "0|1|01|2|10", DEBIAN_PIECE, DEBIAN_PIECE, DEBIAN_PIECE,
    "||-0|-00|-1|-10|-~|-a|-1-1", DEBIAN_PIECE, DEBIAN_PIECE,
];

const MINOR: &str = "|||.0|.00|.01|.010|.09|.1|.9|.10|.20240101123000";
const SUFFIX: &str = "|||||_alpha|_beta2|_pre|_rc|_rc0|_rc10|_cvs|_svn1|_git9|_hg|_p|_p0|_p01|_p1";
#[rustfmt::skip]
const ALPINE: Form = &[
    "0|1|01|2|10", MINOR, MINOR, MINOR, "|||a|b|z", SUFFIX, SUFFIX,
    "||||~0|~9|~10|~a|~a0", "||-r0|-r1|-r01|-r9|-r10",
];

/// Two versions that share most fields, so that the late fields decide too.
fn pair(form: Form, dice: &mut Dice) -> (String, String) {
    let (mut a, mut b) = (String::new(), String::new());
    for field in form {
        let choices = Vec::from_iter(field.split('|'));
        let (own, other) = (dice.pick(&choices), dice.pick(&choices));
        a += own;
        b += dice.pick(&[own, own, other]);
    }
    (a, b)
}

fn ask_dpkg(pairs: u64) {
    for seed in 0..pairs {
        let (a, b) = pair(DEBIAN, &mut Dice(seed));
        let relation = match version::dpkg(&a, &b) {
            Ordering::Less => "lt",
            Ordering::Equal => "eq",
            Ordering::Greater => "gt",
        };
        let mut dpkg = Command::new("dpkg");
        dpkg.args(["--compare-versions", &a, relation, &b]);
        assert!(dpkg.status().unwrap().success(), "{a} {relation} {b}");
    }
}

fn ask_apk(pairs: u64) {
    for seed in 0..pairs {
        let (a, b) = pair(ALPINE, &mut Dice(seed));
        let sign = match version::apk(&a, &b) {
            Ordering::Less => "<\n",
            Ordering::Equal => "=\n",
            Ordering::Greater => ">\n",
        };
        let answer = Command::new("apk").args(["version", "-t", &a, &b]).output();
        assert_eq!(answer.unwrap().stdout, sign.as_bytes(), "{a} {b}");
    }
}

#[test]
#[ignore = "needs dpkg"]
fn dpkg_orders_versions_as_we_do() {
    ask_dpkg(300);
}

#[test]
#[ignore = "needs dpkg, apk"]
fn both_managers_agree_on_ten_thousand_pairs() {
    ask_dpkg(10_000);
    ask_apk(10_000);
}
