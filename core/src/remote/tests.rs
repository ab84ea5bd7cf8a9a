use alloc::vec::Vec;
use alloc::{format, vec};

use super::*;

fn input(bytes: &[u8]) -> Input {
    let mut input = Input::default();
    input.add(bytes);
    input
}

#[test]
fn a_message_is_read_once_its_last_byte_has_arrived() {
    let mut bytes = Vec::new();
    Message::File(0o640, b"a/b").write(&mut bytes);
    assert_eq!(bytes, b"f\0\0\0\0\0\0\x01\xa0\0\0\0\x03a/b");
    let mut input = Input::default();
    for byte in bytes {
        assert_eq!(input.message().unwrap(), None);
        input.add(&[byte]);
    }
    assert_eq!(input.message().unwrap(), Some(Message::File(0o640, b"a/b")));
}

#[test]
fn every_kind_of_message_is_written_as_it_was_read() {
    let mut kinds = 0;
    for letter in 0..=u8::MAX {
        let bytes = [&[letter][..], &[0; 12]].concat();
        if let Ok(Some(message)) = input(&bytes).message() {
            let mut written = Vec::new();
            message.write(&mut written);
            assert_eq!(written, bytes);
            kinds += 1;
        }
    }
    assert_eq!(kinds, 30);
}

#[test]
fn long_text_is_sent_in_pieces_and_a_long_message_is_refused() {
    let mut bytes = Vec::new();
    Message::Output(&vec![b'x'; PIECE + 1]).write(&mut bytes);
    let mut pieces = input(&bytes);
    assert!(matches!(pieces.message(), Ok(Some(Message::Output(it))) if it.len() == PIECE));
    assert_eq!(pieces.message().unwrap(), Some(Message::Output(b"x")));
    assert!(input(b"O\0\0\0\0\0\0\0\0\0\0\x80\x01").message().is_err());
}

#[test]
fn a_request_is_read_as_it_was_written() {
    let request = Request {
        id: u64::MAX,
        words: vec!["apply".into(), "3:ä\n".into(), "".into()],
        files: vec![Given::default()],
        origin: Some(Origin::default()),
        question: Some(Question::default()),
        ..Request::default()
    };
    let text = request.encode();
    assert_eq!(Request::decode(&text), Some(request));
    assert_eq!(Request::decode(&text[..text.len() - 1]), None);
}

#[test]
fn a_greeting_skips_the_banner_and_keeps_line_ends_in_the_header() {
    let mut greeting = Greeting::default();
    let mut input = input(
        b"Welcome\nccm-ssh: system Linux mips\n\nccm-ssh: memory 2\nccm-ssh: has ab\n\
          ccm-ssh: header\n\x7fELF\n\x01\nccm-ssh: choose\nrest",
    );
    assert_eq!(greeting.read(&mut input).unwrap(), Some(Prompt::Choose));
    assert_eq!(
        (&*greeting.system, greeting.memory),
        ("Linux mips", Some(2048))
    );
    assert_eq!((&*greeting.other, &*greeting.digests[0]), ("Welcome", "ab"));
    assert_eq!(greeting.header, b"\x7fELF\n\x01\n");
    assert_eq!(input.rest(), b"rest");
}

#[test]
fn an_endless_banner_is_refused_with_and_without_line_ends() {
    for byte in *b"x\n" {
        let (mut greeting, mut input) = (Greeting::default(), Input::default());
        let is_refused = (0..40).any(|_| {
            input.add(&vec![byte; PIECE]);
            greeting.read(&mut input).is_err()
        });
        assert!(is_refused);
    }
}

#[test]
fn the_command_and_the_scripts_are_single_lines() {
    assert!(!COMMAND.contains(['\\', '!', '\n']));
    for script in [script(), sudo_script()] {
        assert_eq!(script.find('\n'), Some(script.len() - 1));
    }
}

#[test]
fn the_shell_of_a_machine_tells_byte_order_and_floating_point() {
    let shell = |order, flags| [&b"\x7fELF\x01"[..], &[order], &[0; 31], &[flags]].concat();
    for (processor, header, target) in [
        ("mips", shell(1, 0), Some("mipsel")),
        ("mips", shell(2, 0), Some("mips")),
        ("mips", Vec::new(), None),
        ("armv7l", shell(1, 4), Some("armv7")),
        ("armv7l", shell(1, 2), Some("armv5te")),
        ("armv6l", shell(1, 4), Some("armv5te")),
        ("../../etc/shadow", shell(1, 0), None),
    ] {
        let found = target_of(processor, &header).and_then(|it| it.split('-').next());
        assert_eq!(found, target, "{processor}");
    }
}

#[test]
fn a_program_with_a_loader_is_not_static() {
    let mut program = [&b"\x7fELF\x01\x02"[..], &[0; 110]].concat();
    (program[31], program[43], program[45]) = (52, 32, 2);
    assert!(is_static(&program));
    program[52 + 32 + 3] = 3;
    assert!(!is_static(&program) && !is_static(b"#!/bin/sh\n"));
}

#[test]
fn lines_are_whole_and_bounded() {
    let mut lines = Lines::new(4);
    assert_eq!(lines.add(b"a"), b"");
    assert_eq!(lines.add(b"b\nc\nd"), b"ab\nc\n");
    assert_eq!(lines.add(b"efgh"), b"defgh\n");
    assert_eq!(lines.finish(), b"");
}

#[test]
fn only_the_colours_of_ccm_reach_a_terminal() {
    let line = "\x1b[31ma\x1b[2J\r\u{9b}\u{202e}";
    let rest = "a\\u{1b}[2J\\r\\u{9b}\\u{202e}";
    assert_eq!(printable(line, true), format!("\x1b[31m{rest}\x1b[0m"));
    assert_eq!(printable(line, false), format!("\\u{{1b}}[31m{rest}"));
}

#[test]
fn an_event_cannot_name_another_host() {
    let event = with_host("{\"a\":\r\"\u{9b}\"}", "one");
    assert_eq!(event.unwrap(), r#"{"host":"one","a": "\u009b"}"#);
    for forged in [
        r#"{"host":"two"}"#,
        r#"{"H\u006fst":"two"}"#,
        r#"{"a":1}{"host":"two"}"#,
        "[1]",
        "{}",
    ] {
        assert_eq!(with_host(forged, "one"), None, "{forged}");
    }
}

#[test]
fn the_folder_of_a_site_is_absolute_and_clean() {
    let folder = |identity: &str| {
        let identity = identity.into();
        let origin = Origin {
            identity,
            ..Origin::default()
        };
        origin.folder()
    };
    assert_eq!(folder("ssh:/home/ann/site/"), "/home/ann/site");
    assert_eq!(folder("ssh:/a/../../b/"), "/b");
    assert_eq!([folder("ssh:/"), folder("ssh:"), folder("")], ["", "", ""]);
}
