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
    assert!(
        host.text("/etc/crontabs/root")
            .unwrap()
            .ends_with("+%F # ccm j\n")
    );
}

#[test]
fn a_time_that_does_not_exist_is_refused() {
    for schedule in [
        "60 * * * *",
        "* * 0 * *",
        "* * * * foo",
        "*/0 * * * *",
        "* * * * monkey",
        "1, * * * *",
        "1-2-3 * * * *",
        "* * * * *\\n",
    ] {
        let text = refusal(&format!(
            "cron: {{name: j, command: x, schedule: \"{schedule}\"}}"
        ));
        assert!(text.contains("five fields"), "{text}");
    }
}

#[test]
fn a_schedule_is_translated_only_for_a_daemon_that_would_misread_it() {
    for (typed, debian, busybox) in [
        ("5/20 * * * *", "5,25,45 * * * *", "5,25,45 * * * *"),
        ("0 22-6 * * *", "0 22-23,0-6 * * *", "0 22-6 * * *"),
        ("0 22-4/3 * * *", "0 22,1,4 * * *", "0 22-4/3 * * *"),
        ("0 0 * nov-feb *", "0 0 * 11-12,1-2 *", "0 0 * nov-feb *"),
        ("0 0 * Sept tues", "0 0 * 9 2", "0 0 * 9 2"),
        ("0 0 * * 5-7", "0 0 * * 5-7", "0 0 * * 5-6,0"),
        ("0 0 * * 7-2", "0 0 * * 0-2", "0 0 * * 0-2"),
        ("0 0 * * mon-sun", "0 0 * * 1-6,0", "0 0 * * mon-sun"),
        ("@weekly", "@weekly", "0 0 * * 0"),
    ] {
        let job = format!("cron: {{name: root, command: x, schedule: '{typed}'}}");
        for (folder, wanted) in [("/etc/cron.d", debian), ("/etc/crontabs", busybox)] {
            let mut host = Memory::new().with_directory(folder);
            converge(&job, &mut host);
            let line = host.text(&format!("{folder}/root")).unwrap();
            assert!(line.starts_with(&format!("{wanted} ")), "{typed}: {line}");
        }
    }
}

#[test]
fn a_job_below_its_mark_is_still_ours_and_keeps_its_place() {
    let table = "/etc/crontabs/root";
    let mut host = Memory::new().with_file(table, "# ccm j\n1 1 * * * x\n# ccm k\nMAILTO=a\n");
    let job = "cron: {name: j, schedule: '1 1 * * *', command: x}";
    assert_eq!(noop(job, &mut host), None);
    converge(&job.replace('x', "y"), &mut host);
    converge("cron: {name: k, ensure: absent}", &mut host);
    assert_eq!(host.text(table), Some("1 1 * * * y # ccm j\nMAILTO=a\n"));
}

#[test]
fn a_job_that_somebody_added_to_our_file_outlives_ours() {
    let file = "/etc/cron.d/j";
    let mut host = Memory::new().with_file(file, "@daily root x\n@daily root other");
    converge(
        "cron: {name: j, schedule: '@hourly', command: x}",
        &mut host,
    );
    assert_eq!(
        host.text(file),
        Some("@hourly root x # ccm j\n@daily root other\n")
    );
    converge("cron: {name: j, ensure: absent}", &mut host);
    assert!(host.text(file).unwrap().starts_with("@daily root other\n"));
}
