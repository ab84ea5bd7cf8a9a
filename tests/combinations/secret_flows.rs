//! The law that a new file is private if a secret decides its bytes, and public if it reads none.
//!
//! A site passes a secret through up to three *carriers*, such as a built value, into files. The
//! law knows nothing of how ccm follows it: it applies the site with two texts of the secret, and
//! compares the files. Other files get code that reads only public values. Redaction must also find
//! the secret in each file, whatever the code has done to its letters' case.
//!
//! Public are: whether a secret is set or empty, its keys, booleans, and numbers below four digits.
//! So no carrier holds a boolean or a short number that was made of a secret.

use std::collections::BTreeMap;
use std::sync::Arc;

use ccm_core::engine::{self, Loaded, Plan, Run, Session, Stage};
use ccm_core::hiera::Resolved;
use ccm_core::host::Network;
use ccm_core::host::memory::Memory;
use ccm_core::span::Source;
use ccm_core::value::{LazyMap, Map, Value};
use serde_json::{Value as Json, json};

use super::dice::Dice;
use super::machine::Ran;
use super::templates::{EXPRESSIONS, GO, Generator, Grammar, JET, Scope, Term};

/// The folders below /srv. Each gets the file `out`, with or without the secret.
const FOLDERS: [&str; 6] = ["closed1", "closed2", "closed3", "closed4", "open1", "open2"];

/// Tries the law for a seed. Returns the number of files whose bytes the secret has decided.
pub(crate) fn closes_what_a_secret_decides(seed: u64) -> Result<usize, String> {
    let site = Site::new(seed);
    let [first, second] = [("alpha", "Horse1", 482_916), ("bravo", "Staple22", 731_055)]
        .map(|(word, end, pin)| site.apply(word, end, pin));
    let (mut decided, mut faults) = (0, Vec::new());
    for (folder, pair) in FOLDERS.iter().zip(first.iter().zip(&second)) {
        let (Some(one), Some(other)) = pair else {
            continue;
        };
        let differs = one.text != other.text;
        let reason = if differs && (one.is_public || other.is_public) {
            "a secret is readable"
        } else if one.shown.to_lowercase().contains("horse") {
            "redaction misses a secret"
        } else if !(has_secret(folder) || (one.is_public && other.is_public)) {
            "a file without a secret is private"
        } else {
            decided += usize::from(differs);
            continue;
        };
        faults.push(format!("{reason} in {folder}: {one:?}, {other:?}"));
    }
    if faults.is_empty() {
        return Ok(decided);
    }
    Err(format!("{}\n{}", faults.join("\n"), site.text()))
}

fn has_secret(folder: &str) -> bool {
    folder.starts_with("closed")
}

#[derive(Debug)]
struct Written {
    text: String,
    /// The text after redaction.
    shown: String,
    is_public: bool,
}

/// The texts of a site, by their paths below /site.
struct Site(BTreeMap<String, String>);

/// A site while it is generated.
struct Builder {
    dice: Dice,
    files: BTreeMap<String, String>,
    /// What has the secret after the latest carrier, without the root of a language.
    sources: Vec<Term>,
    /// The public values that the carriers have added.
    others: Vec<Term>,
    /// Whether code may read the machine, which data cannot.
    has_machine: bool,
}

impl Site {
    fn new(seed: u64) -> Self {
        let mut builder = Builder {
            dice: Dice(seed),
            files: BTreeMap::new(),
            sources: Vec::new(),
            others: Vec::new(),
            has_machine: false,
        };
        let mut data = json!({
            "name": "shop", "size": 8080, "width": 1777, "names": ["ann", "bob"], "plain": {"a": "one", "b": "two"},
            "hosts": [{"a": "nas", "b": "lan"}], "mixed": {"a": "public"},
            "table": {"alpha-Horse1": "first", "YW": "short"},
        });
        for number in 0..builder.dice.pick(&[0, 0, 0, 0, 1, 1, 2]) {
            let name = format!("built{number}");
            data[&name] = builder.carrier(&format!("Data.{name}"));
        }
        builder.has_machine = true;
        let resources = if builder.dice.roll(5) == 0 {
            let given = builder.given();
            let role = json!({"data": data, "ccm": {"allow_warnings": ALLOWED, "resources": builder.resources()}});
            builder.files.insert("role.yaml".into(), role.to_string());
            json!([{"apply": {"name": "role.yaml", "data": given}}])
        } else {
            builder.resources()
        };
        let top = json!({"data": data, "ccm": {"allow_warnings": ALLOWED, "resources": resources}});
        builder.files.insert("top.yaml".into(), top.to_string());
        Self(builder.files)
    }

    fn text(&self) -> String {
        let files = self
            .0
            .iter()
            .filter(|(name, _)| !name.contains("_partials"));
        let lines: Vec<_> = files
            .map(|(name, text)| format!("{name}: {text}"))
            .collect();
        lines.join("\n")
    }

    /// Applies the site with a secret that is made of these parts, and returns the file of each folder.
    fn apply(&self, word: &str, end: &str, pin: u32) -> [Option<Written>; FOLDERS.len()] {
        let (token, other) = (format!("{word}-{end}"), format!("{word}-2"));
        let map = json!({"a": other, "b": token});
        let secrets = json!({
            "token": token, "pin": pin, "digits": pin.to_string(), "pins": [pin, pin + 3],
            "words": [token, other], "db": map, "users": [map], "mixed": {"b": token},
            "account": json!({"a": other, "b": token, "pin": pin}).to_string(),
            "pairs": [[token, "x"]], "numbered": [[pin, "x"]], "port": 587, "tls": true, "empty": "",
        });
        let secrets = ccm_core::value::json::parse(&secrets.to_string()).unwrap();
        let mut host = Memory::new()
            .with_key_value("vault", "token", &token)
            .with_file("/etc/motd", "welcome")
            .with_file("/etc/key", &token)
            .with_attributes("/etc/key", 0, 0, 0o600);
        for (name, text) in &self.0 {
            host.place_file(&format!("/site/{name}"), text);
        }
        for folder in FOLDERS {
            host.place_directory(&format!("/srv/{folder}"));
        }
        host.add_private(&secrets);
        let load = |_: &str, name: &str| {
            Ok(Loaded {
                directory: "/site".into(),
                ..Loaded::new(Source::new(name, self.0[name].as_str()))
            })
        };
        let top = load("", "top.yaml").unwrap();
        let mut run = Run::new(&top.identity, Map::new().into());
        run.overlay = Some(Arc::new(Resolved {
            data: Map::lazy(Arc::new(Secrets(secrets.as_map().unwrap().clone()))),
            ..Resolved::default()
        }));
        let (mut session, mut ran) = (Session::memory(&host), Ran::default());
        // Random code may fail, and then writes no file.
        if let Ok(plan) = Plan::read(&top, &run, &host, &session) {
            let mut stage = Stage::new(&mut host, &mut session, &mut ran);
            stage.load = &load;
            engine::apply(&plan, &run, &mut stage);
        }
        FOLDERS.map(|folder| {
            let path = &format!("/srv/{folder}/out");
            Some(Written {
                text: host.text(path)?.into(),
                shown: host.private_values().hide(host.text(path)?).into(),
                is_public: host.attributes(path)?.2 & 0o044 != 0,
            })
        })
    }
}

impl Builder {
    /// The scope for code in a language, with or without the secret.
    fn scope(&self, grammar: &Grammar, has_secret: bool) -> Scope {
        let rooted = |terms: &[Term]| -> Vec<Term> {
            let root = |(kind, code): &Term| (*kind, format!("{}{code}", grammar.root));
            terms.iter().map(root).collect()
        };
        let listed = |terms: &[(char, &str)]| {
            let terms: Vec<_> = terms.iter().map(|it| (it.0, it.1.to_owned())).collect();
            rooted(&terms)
        };
        let looked_up = |terms: &[(char, &str)]| -> Vec<Term> {
            let call = |it: &(char, &str)| (it.0, (grammar.call)("lookup", &[it.1]));
            terms.iter().map(call).collect()
        };
        let (mut secret, mut public) = (listed(&SECRET.repeat(5)), listed(PUBLIC));
        secret.extend(looked_up(SECRET_PATHS));
        public.extend(looked_up(PUBLIC_PATHS));
        let (own_secret, own_public) = own_terms(grammar);
        secret.extend(own_secret.iter().map(|it| (it.0, it.1.to_owned())));
        public.extend(own_public.iter().map(|it| (it.0, it.1.to_owned())));
        if self.has_machine {
            secret.push(('T', (grammar.call)("kvGet", &["vault", "token"])));
            secret.push(('T', (grammar.call)("file", &["/etc/key"])));
            public.push(('T', (grammar.call)("file", &["/etc/motd"])));
        }
        if !self.sources.is_empty() {
            secret = rooted(&self.sources);
        }
        // The neighbours of a secret are the likeliest to be taken for one.
        let weight = if has_secret { 0 } else { 8 };
        (0..weight).for_each(|_| public.extend(rooted(&self.others)));
        secret.retain(|_| has_secret);
        Scope::new(secret, public)
    }

    fn code(&mut self, grammar: &Grammar, kind: char, has_secret: bool) -> String {
        let (scope, depth) = (self.scope(grammar, has_secret), self.dice.roll(4));
        let code = Generator::new(&mut self.dice, grammar).code(kind, &scope, depth);
        // A number is known by its value, so the two files must share none.
        if has_secret {
            return code.replace("000", "00077").replace(".size", ".width");
        }
        code
    }

    /// A value with the secret and a public neighbour, which later code finds at `name`.
    fn carrier(&mut self, name: &str) -> Json {
        let kinds = [(); 2].map(|()| self.dice.pick(&['T', 'T', 'N', 'L', 'M', 'R']));
        let closed = self.code(&EXPRESSIONS, kinds[0], true);
        let open = self.code(&EXPRESSIONS, kinds[1], false);
        let both = format!("{{closed: {closed}, open: {open} }}");
        let value = match self.dice.roll(6) {
            0 => json!(whole(&both)),
            1 => json!(whole(&format!("map(1..2, ({both}))[1]"))),
            2 => json!(whole(&format!("fromPairs(toPairs({both}))"))),
            3 if kinds[0] == 'T' => {
                let form = self.dice.pick(&["x@", "@\n", " @ "]);
                json!({"closed": form.replace('@', &whole(&closed)), "open": whole(&open)})
            }
            _ => json!({"closed": whole(&closed), "open": whole(&open)}),
        };
        self.sources = vec![(kinds[0], format!("{name}.closed"))];
        self.others.push((kinds[1], format!("{name}.open")));
        value
    }

    /// The `data` of an `apply`.
    fn given(&mut self) -> Json {
        let value = self.carrier("Data.given");
        match value.as_str().filter(|_| self.dice.roll(2) == 0) {
            Some(text) => json!(whole(&format!("{{given: {} }}", &text[2..text.len() - 2]))),
            None => json!({"given": value}),
        }
    }

    /// The resources that write the files.
    fn resources(&mut self) -> Json {
        let each = match self.dice.roll(18) {
            0 => json!([self.carrier("Item")]),
            1 => json!({"only": self.carrier("Item")}),
            2 => self.each_of("[@]", 'T', "Item"),
            3 => json!([self.each_of("@", 'T', "Item")]),
            4 => json!([self.each_of("@", 'N', "Item")]),
            5 => self.each_of("{(@): 1}", 'T', "Key"),
            _ => Json::Null,
        };
        let resources = FOLDERS.map(|folder| {
            let (kind, mut properties) = self.writer(folder);
            if !each.is_null() {
                properties["each"] = each.clone();
            }
            json!({kind: properties})
        });
        json!(resources)
    }

    fn each_of(&mut self, form: &str, kind: char, variable: &str) -> Json {
        let code = self.code(&EXPRESSIONS, kind, true);
        self.sources = vec![(kind, variable.into())];
        json!(whole(&form.replace('@', &code)))
    }

    /// The type and the properties of a resource that writes the file in the folder `name`.
    fn writer(&mut self, name: &str) -> (&'static str, Json) {
        let (folder, path) = (format!("/srv/{name}"), format!("/srv/{name}/out"));
        let has_secret = has_secret(name);
        let way = self.dice.roll(10);
        if way < 5 {
            let (engine, grammar, all) = match way {
                0 | 1 => ("jet", &JET, "[[ . ]]"),
                _ => ("go", &GO, "{{ . }}"),
            };
            let text = self.code(grammar, 'S', has_secret);
            self.files.insert(format!("{name}/out"), text);
            self.files
                .insert(format!("{name}/_partials/all"), all.into());
            let mut properties = json!({"name": folder, "source": name, "engine": engine});
            if self.dice.roll(5) == 0 {
                properties["data"] = json!("{{ Data }}");
            }
            return ("scaffold", properties);
        }
        let text = match self.dice.roll(4) {
            0 => self.template(format!("{name}.jet"), &JET, has_secret),
            1 => self.template(format!("{name}.templ"), &EXPRESSIONS, has_secret),
            _ => self.code(&EXPRESSIONS, 'S', has_secret),
        };
        match way {
            5 => ("line", json!({"name": path, "line": text, "create": true})),
            6 => (
                "file",
                json!({"name": path, "into": "ini", "values": {"key": text}}),
            ),
            7 => {
                let value = whole(&self.code(&EXPRESSIONS, 'A', has_secret));
                (
                    "file",
                    json!({"name": path, "into": "json", "values": {"key": value}}),
                )
            }
            _ => ("file", json!({"name": path, "content": text})),
        }
    }

    /// Adds a file with a template, and returns the expression that renders it.
    fn template(&mut self, name: String, grammar: &Grammar, has_secret: bool) -> String {
        let text = self.code(grammar, 'S', has_secret);
        let call = format!("{{{{ template('{name}') }}}}");
        self.files.insert(name, text);
        call
    }
}

fn whole(code: &str) -> String {
    format!("{{{{ {code} }}}}")
}

type Terms = &'static [(char, &'static str)];

#[rustfmt::skip]
const SECRET: Terms = &[
    ('T', "Data.token"), ('T', "Data.db.b"), ('T', "Data.mixed.b"), ('N', "Data.pin"), ('L', "Data.words"),
    ('M', "Data.db"), ('M', "Data.mixed"), ('R', "Data.users"),
];

#[rustfmt::skip]
const PUBLIC: Terms = &[
    ('T', "Data.name"), ('T', "Data.mixed.a"), ('N', "Data.size"), ('L', "Data.names"), ('M', "Data.plain"),
    ('R', "Data.hosts"), ('B', "Data.tls"),
];

/// Paths for `lookup`.
#[rustfmt::skip]
const SECRET_PATHS: Terms = &[
    ('T', "data.token"), ('T', "data.db|@tostr"), ('T', "data.words.0"), ('T', "data.account|@fromstr|b"),
    ('T', "data.users.#(a%\\\"*2\\\").b"), ('T', "data.db|@values|@tostr"), ('T', "data.{token,name}|@tostr"),
    ('N', "data.pins.0"), ('N', "data.account|@fromstr|pin"), ('L', "data.users.#.b"), ('L', "data.db|@values"),
    ('L', "data.words|@reverse"), ('L', "data.[token,name]"), ('M', "data.db|@pretty"), ('M', "data.db|@this"),
    ('M', "data.account|@fromstr"), ('M', "data.db.{a,b}"), ('R', "data.users|@flatten"), ('R', "data.users|@ugly"),
];

#[rustfmt::skip]
const PUBLIC_PATHS: Terms = &[
    ('T', "data.mixed.a"), ('T', "data.plain|@tostr"), ('T', "data.mixed|@values|0"), ('L', "data.db|@keys"),
];

/// The further secret and public terms of a language.
#[rustfmt::skip]
fn own_terms(grammar: &Grammar) -> (Terms, Terms) {
    if std::ptr::eq(grammar, &raw const GO) {
        (&[('M', "(fromJson $.Data.account)"), ('N', "(atoi $.Data.digits)"), ('N', "(index $.Data.pins 0)")], &[
            ('B', "(not $.Data.token)"), ('B', r#"(ne $.Data.token "")"#), ('B', "(empty $.Data.token)"),
            ('B', "($.Data.pin | empty)"), ('B', r#"(hasKey $.Data.db "b")"#), ('B', "(and $.Data.token true)"),
            ('B', r#"($.Data.token | default "" | eq "")"#), ('B', "(empty $.Data.db)"), ('L', "(keys $.Data.db)"),
            ('N', "(add 9000 $.Data.port (len $.Data.words))"), ('T', r#"(get $.Data.mixed "a")"#),
            ('T', r#"(or $.Data.empty "unset")"#), ('T', r#"(merge (dict) $.Data.plain $.Data.db).a"#),
            ('S', "{{ if $.Data.token }}on{{ end }}"), ('S', "{{ with $.Data.token }}on{{ end }}"),
            ('S', "{{ $t := $.Data.token }}{{ if $t }}on{{ end }}"),
            ('S', "{{ range $key, $value := $.Data.db }}{{ $key }}{{ if $value }}+{{ end }}{{ end }}"),
        ])
    } else if std::ptr::eq(grammar, &raw const JET) {
        (&[('M', "fromJSON(Data.account)"), ('N', "int(Data.digits)"), ('N', "mean(Data.pins)")], &[
            ('B', "isset(Data.token)"), ('B', r#"(Data.token != "")"#), ('B', "(!Data.pin)"), ('B', r#"("b" in Data.db)"#),
            ('B', r#"((Data.token ?? "") == "")"#), ('B', "(Data.token && true)"), ('B', "(len(Data.token) > 0)"),
            ('B', r#"(lookup("data.token", "") != "")"#), ('L', "keys(Data.db)"), ('T', r#"(Data.token ? "on" : "off")"#),
            ('N', "(9000 + Data.port + len(Data.words))"), ('S', "[[ if Data.token ]]on[[ end ]]"),
            ('S', "[[ t := Data.token ]][[ if t ]]on[[ end ]]"),
            ('S', "[[ range key, value := Data.db ]][[ key ]][[ if value ]]+[[ end ]][[ end ]]"),
        ])
    } else {
        (&[
            ('M', "fromJSON(Data.account)"), ('N', "int(Data.digits)"), ('N', "int(mean(Data.pins))"), ('N', "sum(Data.pins)"),
            ('N', "fromJSON(Data.account).pin"), ('T', r#"Data["token"]"#),
            ('T', "toJSON(fromPairs(Data.pairs))"), ('L', "keys(fromPairs(Data.pairs))"),
            ('T', "toJSON(fromPairs(Data.numbered))"),
        ], &[
            ('B', r#"(Data.token != "")"#), ('B', "(nil == Data.pin)"), ('B', r#"((Data.token ?? "") == "")"#),
            ('B', r#"("b" in Data.db)"#), ('B', "(Data.db != nil)"), ('B', "(len(Data.token) > 0)"),
            ('B', r#"(lookup("data.token", "") != "")"#), ('B', r#"all(Data.users, .b != "")"#), ('L', "keys(Data.db)"),
            ('B', r#"(get(Data.db, "b") != nil)"#), ('N', "(9000 + Data.port + len(Data.words))"),
            ('T', r#"get(Data.mixed, "a")"#), ('T', "fromPairs(concat(toPairs(Data.db), toPairs(Data.plain))).a"),
        ])
    }
}

/// The slips that random code has.
const ALLOWED: [&str; 3] = ["printed-list", "printed-map", "computed-name"];

/// External data that comes from `secrets` as a whole.
#[derive(Debug)]
struct Secrets(Map);

impl LazyMap for Secrets {
    fn get(&self, key: &str) -> Option<&Value> {
        self.0.get(key)
    }

    fn all(&self) -> &Map {
        &self.0
    }

    fn secrets(&self) -> Option<&Map> {
        Some(&self.0)
    }

    fn private(&self) -> Option<&Map> {
        Some(&self.0)
    }
}
