//! The editors of `into: ini` and `into: json`. A file is refused and stays, or gets its values.

use ccm_core::engine::Mode;

use crate::machine::{Case, machine};

pub fn ini_files() -> Vec<String> {
    let files = [
        "# pi\ndtparam=audio=on\ndtoverlay=x,y=1\ninclude z\n[a]\nk=1\n\n[b]\n#k=2\n[a]\nl=3",
        "[a]\r\n\tk = \"x ; y\" ; why\r\n\tl =\r\n\tm\r\n!includedir /d\r\n",
        "k: 1\n[a]\nk=/bin/x \\\n  -y \\\n# c\n  -z\nl =\n    one\n\n    two = 2\nm   : 3\n",
    ];
    files.map(Into::into).into()
}

pub fn ini(text: &str) {
    let values = "{k: '', dtparam: audio=off, dtoverlay: x, b: null, c: {k: 1}, \
                  a: {k: [1, 'a=b ; c'], l: null, m: 2, n: {}}}";
    edit("ini", values, text);
}

pub fn json(text: &str) {
    let values = "{a: {a: [1, {}], b: null}, b: null, name: {first: x}, age: 1.10}";
    if let Some(new) = edit("json", values, text) {
        let new = new.trim_start_matches('\u{feff}');
        assert!(ccm_core::value::json::is_valid(new), "{new}");
    }
}

/// The new file, if it was changed.
fn edit(into: &str, values: &str, text: &str) -> Option<String> {
    let file = format!("file: {{name: /etc/x, ensure: present, into: {into}, values: {values}}}");
    let case = Case::new(&[("m.yaml", &format!("ccm: {{resources: [{file}]}}"))]);
    let mut host = machine().with_file("/etc/x", text);
    let (_, told) = case.run(Mode::default(), &mut host).expect("a run");
    let new = host.text("/etc/x").expect("UTF-8");
    let is_changed = told.lines == ["file#/etc/x changed"];
    assert_eq!(new != text, is_changed, "{:?}", told.lines);
    is_changed.then(|| new.into())
}
