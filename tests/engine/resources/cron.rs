//! `cron`: jobs that cron would ignore or misread.

use super::*;

const JOB: &str = "cron: {name: j, schedule: '*/5 1-3 * Jan Monday,7', command: date +%F}";

#[test]
fn a_job_is_written_so_that_cron_runs_all_of_it() {
    let mut host = Memory::new().with_directory("/etc/cron.d");
    converge(JOB, &mut host);
    assert!(host.text("/etc/cron.d/j").unwrap().ends_with("+\\%F\n"));
    let mut host = host.with_attributes("/etc/cron.d/j", 0, 0, 0o666);
    converge(JOB, &mut host);
    assert_eq!(host.attributes("/etc/cron.d/j"), Some((0, 0, 0o644)));
}

#[test]
fn busybox_gets_the_job_although_a_package_has_made_cron_d() {
    let mut host = Memory::new()
        .with_directory("/etc/cron.d")
        .with_directory("/etc/crontabs");
    converge(JOB, &mut host);
    assert!(host.text("/etc/crontabs/root").unwrap().ends_with("+%F\n"));
}

#[test]
fn a_time_that_does_not_exist_is_refused() {
    for schedule in [
        "60 * * * *",
        "* * 0 * *",
        "* * * * foo",
        "*/0 * * * *",
        "* * * * *\\n",
    ] {
        let text = refusal(&format!(
            "cron: {{name: j, command: x, schedule: \"{schedule}\"}}"
        ));
        assert!(text.contains("five fields"), "{text}");
    }
}
