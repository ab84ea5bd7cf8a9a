//! What a target of `--host` sends, and the request that it gets.

use ccm_core::remote::{self, Given, Greeting, Input, Lines, Message, Prompt, Request};

pub fn conversations() -> Vec<String> {
    let mut bytes = b"Welcome\nccm-ssh: through sudo\nccm-ssh: password\nccm-ssh: root\n\
        ccm-ssh: system Linux mips\nccm-ssh: memory 9000\nccm-ssh: has 00\nccm-ssh: header\n\
        \x7fELF\x01\x02\nccm-ssh: choose\nccm-ssh: send\nccm-ssh: start\n"
        .to_vec();
    for message in [
        Message::Hello(remote::VERSION),
        Message::Output(b" \x1b[33mWARN \x1b[0m changed\n"),
        Message::Output(b"{\"name\":\"a\",\"list\":[1]}\n"),
        Message::Open(3),
        Message::Undone(b"why"),
        Message::End(4),
    ] {
        message.write(&mut bytes);
    }
    let mut request = Request {
        words: vec!["apply".into(), "m.yaml".into()],
        ..Request::default()
    };
    request.files.push(Given::default());
    let program = format!("\x7fELF\x02\x01{}", "\0\x01".repeat(60));
    vec![String::from_utf8(bytes).unwrap(), request.encode(), program]
}

/// Reads the text as a sender does, in pieces. Nothing that is shown may steer a terminal.
pub fn read(text: &str) {
    // Damaged input may be accepted or refused, but must not cause a panic.
    let _ = (Request::decode(text), remote::is_static(text.as_bytes()));
    let (mut greeting, mut input) = (Greeting::default(), Input::default());
    let (mut lines, mut has_started) = (Lines::new(64), false);
    for piece in text.as_bytes().chunks(7) {
        input.add(piece);
        while !has_started && let Ok(Some(prompt)) = greeting.read(&mut input) {
            has_started = prompt == Prompt::Start;
        }
        while has_started && let Ok(Some(message)) = input.message() {
            if let Message::Output(bytes) = message {
                String::from_utf8_lossy(&lines.add(bytes))
                    .lines()
                    .for_each(show);
            }
        }
    }
    let processor = greeting.system.trim_start_matches("Linux ");
    let target = remote::target_of(processor, &greeting.header);
    assert!(target.is_none_or(|it| it.contains("-unknown-linux-musl")));
}

fn show(line: &str) {
    let is_safe = |text: &str| text.chars().all(|it| it == '\t' || !it.is_control());
    assert!(is_safe(&remote::printable(line, false)));
    if let Some(event) = remote::with_host(line, "one") {
        let object: serde_json::Value = serde_json::from_str(&event).unwrap_or_default();
        assert!(is_safe(&event) && (object.is_null() || object["host"] == "one"));
    }
}
