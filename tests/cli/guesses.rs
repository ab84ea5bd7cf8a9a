//! Command lines that a newcomer guesses. Each line of `guesses.txt` has one, and a part of its error.

use super::call::ccm;
use super::support::Folder;

#[test]
fn the_first_error_names_the_fix() {
    let folder = Folder::new();
    folder.file("m.yaml", "ccm: {resources: []}\n");
    let mut wrong = Vec::new();
    for row in include_str!("guesses.txt").lines() {
        let (guess, fix) = row.split_once(" => ").unwrap();
        let ended = ccm(&folder, &guess.split(' ').collect::<Vec<_>>());
        let said = ended.stderr + &ended.stdout;
        // In the table, `$` is the end of a line.
        if ended.code != 1 || !said.contains(&fix.replace('$', "\n")) {
            wrong.push(format!("{guess}: {said}"));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}
