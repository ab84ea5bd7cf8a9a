//! Random code in the three languages of templates, from a grammar.
//!
//! A rule is text with holes. `@T` is a hole for code of the kind `T`, and `@T<L=v>` one in which
//! the variable `v` has the kind `L`. `<!,…>` also hides all earlier variables. `~` is a number that
//! keeps names apart.
//!
//! | kind | code that gives |
//! |---|---|
//! | `T`, `N`, `B` | a text, a number, a boolean |
//! | `L`, `M`, `R` | a list of texts, a map with the texts `a` and `b`, a list of such maps |
//! | `A` | any of these |
//! | `S` | output |
//!
//! Generated code uses at most one of its *sources*, once. A second read of a secret would close
//! the file, and hide that the first one was missed.

use super::dice::Dice;

/// The kind of some code, and the code.
pub(crate) type Term = (char, String);

/// The rules for each kind.
pub(crate) struct Grammar {
    rules: &'static [(char, &'static [&'static str])],
    /// What comes before the name of a variable such as `Data`.
    pub(crate) root: &'static str,
    /// The text of a call with texts as arguments.
    pub(crate) call: fn(&str, &[&str]) -> String,
}

/// What a piece of code can read.
#[derive(Clone, Default)]
pub(crate) struct Scope {
    /// The code uses one of these, if there are any.
    pub(crate) sources: Vec<Term>,
    /// The code may use any of these.
    pub(crate) others: Vec<Term>,
    /// As `others`, but declared by the code itself.
    variables: Vec<Term>,
}

pub(crate) struct Generator<'a> {
    pub(crate) dice: &'a mut Dice,
    pub(crate) grammar: &'a Grammar,
    names: usize,
}

impl Scope {
    pub(crate) fn new(sources: Vec<Term>, others: Vec<Term>) -> Self {
        Self {
            sources,
            others,
            variables: Vec::new(),
        }
    }
}

impl<'a> Generator<'a> {
    pub(crate) fn new(dice: &'a mut Dice, grammar: &'a Grammar) -> Self {
        Self {
            dice,
            grammar,
            names: 0,
        }
    }

    /// Code of a kind. It is nested deeper than `depth` only on the way to a source.
    pub(crate) fn code(&mut self, kind: char, scope: &Scope, depth: usize) -> String {
        let has_source = !scope.sources.is_empty();
        let terms = if has_source {
            scope.sources.clone()
        } else {
            [&scope.others[..], &scope.variables].concat()
        };
        let terms: Vec<_> = terms.iter().filter(|term| term.0 == kind).collect();
        if !terms.is_empty() && (depth == 0 || self.dice.roll(2) == 0) {
            return self.dice.pick(&terms).1.clone();
        }
        let mut rules = self.grammar.of(kind).to_vec();
        if has_source {
            let near = self.grammar.nearer(kind, &scope.sources);
            let leads_on = |kind: char| depth > 0 || near.contains(&kind);
            rules.retain(|rule| holes(rule).iter().any(|hole| leads_on(hole.1)));
        } else if depth == 0 {
            rules.retain(|rule| holes(rule).iter().all(|hole| hole.1 != kind));
        }
        // The first rule is the plainest, and the likeliest in a real template.
        let rule = match self.dice.roll(3) {
            0 => rules[0],
            _ => self.dice.pick(&rules),
        };
        self.fill(rule, kind, scope, depth)
    }

    /// Fills the holes of a rule. One gets the source, and passes it on to the later variables.
    fn fill(&mut self, rule: &str, kind: char, scope: &Scope, depth: usize) -> String {
        self.names += 1;
        let rule = rule.replace('~', &self.names.to_string());
        let (places, near) = (holes(&rule), self.grammar.nearer(kind, &scope.sources));
        let mut numbers: Vec<_> = (0..places.len()).collect();
        numbers.retain(|number| depth > 0 || near.contains(&places[*number].1));
        // A source mostly goes into the variables of a rule, and not past them.
        if rule.contains("~>") && self.dice.roll(4) > 0 {
            numbers.truncate(1);
        }
        let chosen = numbers.get(self.dice.roll(numbers.len())).copied();
        let (mut code, mut done) = (String::new(), 0);
        for (number, &(at, kind)) in places.iter().enumerate() {
            code += &rule[done..at];
            let rest = &rule[at + 2..];
            let list = rest.strip_prefix('<').and_then(|it| it.split_once('>'));
            done = at + 2 + list.map_or(0, |(list, _)| list.len() + 2);
            let mut inner = scope.clone();
            let mut declared = Vec::new();
            for entry in list.into_iter().flat_map(|(list, _)| list.split(',')) {
                match entry.split_once('=') {
                    Some((kind, name)) => declared.push((kind.parse().unwrap(), name.to_owned())),
                    None => inner.variables.clear(),
                }
            }
            let is_hidden = |term: &Term| declared.iter().any(|new: &Term| new.1 == term.1);
            inner.variables.retain(|term| !is_hidden(term));
            let is_cut_off = inner.sources.iter().any(is_hidden);
            if Some(number) > chosen && !scope.sources.is_empty() && !declared.is_empty() {
                inner.sources = declared;
            } else {
                inner
                    .sources
                    .retain(|_| Some(number) == chosen && !is_cut_off);
                inner.variables.extend(declared);
            }
            code += &self.code(kind, &inner, depth.saturating_sub(1));
        }
        code + &rule[done..]
    }
}

impl Grammar {
    fn of(&self, kind: char) -> &'static [&'static str] {
        self.rules.iter().find(|rules| rules.0 == kind).unwrap().1
    }

    /// The kinds from which fewer rules lead to one of the `sources` than from `kind`.
    fn nearer(&self, kind: char, sources: &[Term]) -> Vec<char> {
        let mut near: Vec<char> = sources.iter().map(|source| source.0).collect();
        for _ in self.rules {
            let leads_near = |kind: &char| {
                let mut all = self.of(*kind).iter().flat_map(|rule| holes(rule));
                all.any(|hole| near.contains(&hole.1))
            };
            if near.is_empty() || leads_near(&kind) {
                break;
            }
            let kinds = self.rules.iter().map(|rules| rules.0);
            let further: Vec<_> = kinds.filter(leads_near).collect();
            near.extend(further);
        }
        near
    }
}

/// The offset and the kind of each hole of a rule.
fn holes(rule: &str) -> Vec<(usize, char)> {
    let all = rule.match_indices('@');
    all.map(|(at, _)| (at, char::from(rule.as_bytes()[at + 1])))
        .collect()
}

fn call_with_commas(name: &str, texts: &[&str]) -> String {
    format!("{name}(\"{}\")", texts.join("\", \""))
}

#[rustfmt::skip]
pub(crate) static EXPRESSIONS: Grammar = Grammar { root: "", call: call_with_commas, rules: &[
    ('S', &["{{ @T }}", "${ @T }", "x={{ @T }};", "{{ @N }}", "n={{ @N }}", "{{ @T }} {{ @T }}", "l={{ @L }}", "m={{ @M }}"]),
    ('A', &["@T", "@N", "@L", "@M", "@R"]),
    ('T', &[
        r#""text""#, "(@T + @T)", "upper(@T)", "lower(@T)", "trim(@T)", "(@T | upper())", "repeat(@T, 2)",
        r#"trimPrefix(@T, "a")"#, r#"trimSuffix(@T, "zz")"#, r#"replace(@T, "a", @T)"#, r#"(@T + "xyz")[0:3]"#,
        "toBase64(@T)", "fromBase64(toBase64(@T))", "shellQuote(@T)", r#"printf("%s-%d", @T, @N)"#,
        "string(@A)", "toJSON(@A)", "toJSON([@A])", "toJSON({k: @A })", "toJSON([duration(`1h`), @A])",
        r#"join(@L, ",")"#, "@L[0]", "@L[-1]", "first(@L)", "last(@L)", "get(@L, 0)",
        "@M.a", "@M?.b", r#"@M["b"]"#, r#"get(@M, "b")"#, "@R[0].b", "(@M.c ?? @T)", "(@T ?? @T)",
        "(@B ? @T : @T)", "(if @B { @T } else { @T })", r#"(Data.table[@T] ?? "none")"#,
        r#"(get(Data.table, @T) ?? "none")"#, r#"lookup("data.table." + toBase64(@T)[0:2], "none")"#,
        r#"lookup("data.plain.c", @T)"#, "(let v~ = @T; @T<T=v~>)", "(let v~ = @M; @T<M=v~>)",
        "(let v~ = @L; @T<L=v~>)", r#"reduce(@L, #acc + @T<T=#>, "")"#, "reduce(@L, #acc + #)",
        r#"(find(@L, @B<T=#>) ?? "none")"#, "findLast(@L, true)", "keys({(@T): 1})[0]",
        "toJSON(groupBy(@L, @T<T=#>))", "toJSON(fromPairs(map(@L, [#, 1])))", "string(fromPairs(toPairs(@M)))",
        "string(duration(string(@N) + `s`))", r#"fromJSON(toJSON(@M)).b"#,
    ]),
    ('N', &[
        "70000", "(@N + 1)", "(@N * 2)", "abs(-@N)", "max(@N, 1)", "max([@N, 1])", "int(string(@N))",
        "int(mean(map(@L, 20000 + len(#))))", "sum(@L, 20000 + len(#))", "(30000 + len(@T))", "(@B ? 40001 : 40002)",
        "bitxor(@N, 1)", "int(float(@N))", "{n: @N }.n", "[@N][0]", r#"(50000 + indexOf(@T, "o"))"#,
    ]),
    ('B', &[
        "true", r#"hasPrefix(@T, "a")"#, r#"(@T contains "Horse")"#, r#"(@T matches "^a")"#, r#"(@T < "b")"#,
        r#"(@T == "alpha-Horse1")"#, r#"("alpha-Horse1" != @T)"#, r#"(@T in ["alpha-Horse1", "x"])"#,
        r#"("alpha-Horse1" in @L)"#, "(@T in Data.table)", r#"(@L == ["alpha-Horse1", "alpha-2"])"#,
        r#"(@M == {a: "alpha-2", b: "alpha-Horse1"})"#, "(@N % 2 == 0)", "(@N > 599999)", "!@B", "(@B && @B)",
        "(@B || @B)", "any(@L, @B<T=#>)", "all(@R, @B<M=#>)", "none(@L, @B<T=#>)", "(count(@L, @B<T=#>) > 0)",
        r#"(@T != "")"#, "(@T != nil)", "(Data.table[@T] != nil)", r#"((@B ? @T : "") == "")"#, "(len(@T) > 12)",
        "(len(@T) > 0)",
    ]),
    ('L', &[
        "[@T]", "[@T, @T]", r#"split(@T + "z", "-", 1)"#, "map(@L, @T<T=#>)", "map(@R, @T<M=#>)", "map(@R, .b)",
        "concat(@L, @L)", "flatten([@L, [@L]])", "reverse(@L)", "sort(@L)", "uniq(@L)", "take(@L, 1)", "@L[0:1]",
        r#"filter(concat(@L, ["a"]), # startsWith "a")"#, "sortBy(@L, @T<T=#>)", "values(@M)", "map(toPairs(@M), #[1])",
        "(@B ? @L : @L)", "fromJSON(toJSON(@L))", "keys(groupBy(@L, #))", "keys(fromPairs([[@T, 1]]))",
        "map(keys(fromPairs([[@N, 1]])), string(#))", "keys(fromJSON(toJSON({(@T): 1})))",
        "reduce(@L, concat(#acc, [@T<T=#>]), [])", "(let v~ = @T; @L<T=v~>)",
    ]),
    ('M', &[
        "{a: @T, b: @T }", r#"fromPairs([["a", @T], ["b", @T]])"#, "fromPairs(concat(toPairs(@M), toPairs(@M)))",
        "fromJSON(toJSON(@M))", "@R[0]", "last(@R)", "{k: @M }.k", "(@B ? @M : @M)", "(let v~ = @T; @M<T=v~>)",
        r#"{a: "x", b: "y", (@T): "z"}"#, r#"fromPairs([["a", "x"], ["b", "y"], [@N, "z"]])"#,
        r#"{a: "x", b: "y", c: duration(string(@N) + "s")}"#, r#"{a: "x", b: "y", c: [{d: @N }]}"#,
    ]),
    ('R', &[
        "[@M]", "map(@L, (@M<T=#>))", "map(@R, (@M<M=#>))", "concat(@R, @R)", "sortBy(@R, .b)", "filter(@R, true)",
        "fromJSON(toJSON(@R))", "flatten(values(groupBy(@R, .b)))",
    ]),
]};

/// The rules with `render` need a scaffold with the partial `_partials/all`, which prints its `.`.
#[rustfmt::skip]
pub(crate) static JET: Grammar = Grammar { root: "", call: call_with_commas, rules: &[
    ('S', &[
        "[[ @A ]]", "[[ @N ]]", "[[ @T ]]", "x=[[- @T -]];", "[[ @T | upper ]]", "[[ @T | lower | trimSpace ]]", "[[ @A | raw ]]",
        "[[ raw: @A ]]", "[[ @A | safeHtml ]]", "[[ @A | safeJs ]]", "[[ unsafe(@A) ]]", "[[ @A | json ]]",
        "[[ writeJson(@A) ]]", r#"[[ @L | join(",") ]]"#, "[[ @L | first ]]", "[[ @L | last | upper ]]", "@S @S",
        r#"[[ @T | replace("x-x", "x", _, -1) ]]"#,
        "[[ range @L ]][[ . ]][[ end ]]", "[[ range @M ]][[ . ]],[[ end ]]", "[[ range @R ]][[ .b ]][[ end ]]",
        "[[ range i~ := @L ]][[ i~ ]][[ . ]][[ end ]]", "[[ range _, v~ := @L ]]@S<T=v~>[[ end ]]",
        "[[ range k~, v~ := @M ]][[ k~ ]]=@S<T=v~>[[ end ]]", "[[ range _, v~ := @R ]]@S<M=v~>[[ else ]]none[[ end ]]",
        "[[ range k~, _ := map(@T, 1) ]][[ k~ ]][[ end ]]", "[[ range ints(0, 2) ]]@S[[ end ]]",
        "[[ range _, v~ := json(@A) ]][[ v~ ]] [[ end ]]",
        r#"[[ v~ := "" ]][[ range _, v~ = @L ]][[ end ]][[ v~ ]]"#,
        "[[ v~ := @T ]]@S<T=v~>", "[[ v~ := @N ]]@S<N=v~>", "[[ v~ := @L ]]@S<L=v~>", "[[ v~ := @M ]]@S<M=v~>",
        r#"[[ v~ := "" ]][[ v~ = @T ]]@S<T=v~>"#, r#"[[ v~, ok~ := @M["b"] ]]@S<T=v~>"#,
        r#"[[ v~ := map("a", "x") ]][[ v~.b = @T ]]@S<M=v~>"#,
        "[[ if @B ]]@S[[ else ]]no[[ end ]]", "[[ if false ]][[ else if @B ]]yes[[ end ]].",
        "[[ if v~ := @T; v~ ]]@S<T=v~>[[ end ]]", "[[ try ]]@S[[ catch ]]failed[[ end ]]",
        "[[ block b~(p~=@T) ]]@S<T=p~>[[ end ]]", "[[ block b~() @A ]][[ . ]][[ end ]]",
        r#"[[ block b~(p~="") ]][[ p~ ]][[ end ]][[ yield b~(p~=@A) ]]"#,
        "[[ block b~() ]]([[ yield content ]])[[ end ]][[ yield b~() content ]]@S[[ end ]]",
        "[[ block b~() ]][[ yield content @A ]][[ content ]][[ . ]][[ end ]]", r#"[[ render("_partials/all", @A) ]]"#,
    ]),
    ('A', &["@T", "@N", "@L", "@M", "@R"]),
    ('T', &[
        r#""text""#, "(@T + @T)", r#"("" + @A)"#, "upper(@T)", "lower(@T)", "trimSpace(@T)", "html(@T)", "url(@T)",
        "repeat(@T, 2)", r#"replace(@T, "a", @T, -1)"#, "toBase64(@T)", "shellQuote(@T)", "string(@A)", "toJSON(@A)",
        r#"printf("%v", @T)"#, r#"join(@L, ",")"#, "@L[0]", "first(@L)", "last(@L)", "@M.a", "@M.b", r#"@M["b"]"#,
        r#"get(@M, "b")"#, "@R[0].b", "(@M.c ?? @T)", "(@T ?? @T)", "(@B ? @T : @T)", r#"(Data.table[@T] ?? "none")"#,
        r#"lookup("data.plain.c", @T)"#, r#"string(@T + "xyz")[0:3]"#,
    ]),
    ('N', &["70000", "(@N + 1)", "(@N * 2)", "max(@N, 1)", "int(string(@N))", "(30000 + len(@T))", "mean(slice(@N, 2))"]),
    ('B', &[
        "true", r#"hasPrefix(@T, "a")"#, r#"(@T == "alpha-Horse1")"#, r#"("alpha-Horse1" in @L)"#, "(@T in Data.table)",
        r#"(@L == slice("alpha-Horse1", "alpha-2"))"#, "(@N % 2 == 0)", "(@N > 599999)", "(!@B)", "(@B && @B)",
        "(@B || @B)", r#"(@T != "")"#, "isset(Data.table[@T])", r#"((@B ? @T : "") == "")"#, "(len(@T) > 12)",
        "(len(@T) > 0)",
    ]),
    ('L', &[
        "slice(@T)", "array(@T, @T)", r#"split(@T, "-")"#, "concat(@L, @L)", "reverse(@L)", "sort(@L)", "uniq(@L)",
        "@L[0:1]", "values(@M)", "flatten(toPairs(@M))", "fromJSON(toJSON(@L))", "keys(map(@T, 1))",
    ]),
    ('M', &[r#"map("a", @T, "b", @T)"#, "fromPairs(toPairs(@M))", "fromJSON(toJSON(@M))", "@R[0]", "last(@R)"]),
    ('R', &["slice(@M)", "concat(@R, @R)", "reverse(@R)"]),
]};

#[rustfmt::skip]
pub(crate) static GO: Grammar = Grammar {
    root: "$.",
    call: |name, texts| format!("({name} \"{}\")", texts.join("\" \"")),
    rules: &[
    ('S', &[
        "{{ @A }}", "{{ @N }}", "{{ @T }}", "x= {{- @T -}} ;", "{{ @T | upper | quote }}", "{{ @A | toJson }}", "{{ @A | print }}",
        r#"{{ @T | default "x" }}"#, "{{ @L | first }}", "{{ @A | toPrettyJson | nindent 2 }}", "@S @S",
        "{{ range @L }}@S<T=.>{{ end }}", "{{ range @M }}@S<T=.>{{ end }}", "{{ range @R }}{{ .b }}{{ end }}",
        "{{ range @R }}@S<M=.>{{ else }}none{{ end }}", "{{ range $v~ := @L }}@S<!,T=$v~>{{ end }}",
        "{{ range $k~, $v~ := @M }}{{ $k~ }}=@S<!,T=$v~>{{ end }}", "{{ range $k~, $_ := dict @T 1 }}{{ $k~ }}{{ end }}",
        "{{ range @L }}{{ . }}{{ break }}{{ end }}", "{{ $v~ := @T }}@S<T=$v~>", "{{ $v~ := @N }}@S<N=$v~>",
        "{{ $v~ := @L }}@S<L=$v~>", "{{ $v~ := @M }}@S<M=$v~>", r#"{{ $v~ := "" }}{{ $v~ = @T }}@S<T=$v~>"#,
        "{{ with @T }}@S<T=.>{{ end }}", "{{ with @M }}@S<M=.>{{ end }}", "{{ with @M }}{{ .b }}{{ end }}",
        "{{ with $v~ := @T }}@S<!,T=$v~>{{ end }}", "{{ if @B }}@S{{ else }}no{{ end }}",
        "{{ if false }}{{ else if @B }}yes{{ end }}.", r#"{{ block "b~" @A }}{{ . }}{{ end }}"#,
        r#"{{ block "b~" @M }}{{ .b }}{{ $.a }}{{ end }}{{ template "b~" $.Data.plain }}"#,
        r#"{{ render "_partials/all" @A }}"#,
    ]),
    ('A', &["@T", "@N", "@L", "@M", "@R"]),
    ('T', &[
        r#""text""#, "(print @A)", "(println @A @A)", r#"(printf "%v" @A)"#, r#"(printf "%q" @T)"#, "(html @A)", "(js @A)",
        "(urlquery @A)", r#"(slice (print @T "xyz") 0 3)"#, "(slice @T 1)", "(index @L 0)", r#"(index @M "b")"#,
        r#"(index @R 0 "b")"#, "(@M).a", "(@M).b", "(or @T @T)", "(and @T @T)", r#"(or (index $.Data.table @T) "none")"#,
        "(upper @T)", "(title @T)", "(trim @T)", "(trunc 3 @T)", "(substr 1 4 @T)", "(abbrev 5 @T)", "(snakecase @T)",
        "(nospace @T)", "(base @T)", "(indent 2 @T)", r#"(replace "a" @T @T)"#, "(b64enc @T)", "(sha256sum @A)",
        "(quote @A)", "(squote @A)", "(cat @A @A)", "(toString @A)", "(toJson @A)", "(toRawJson @A)", "(upper @A)",
        r#"(join "," @L)"#, "(first @L)", "(last @L)", r#"(get @M "b")"#, r#"(dig "b" "none" @M)"#, "(default @T @T)",
        r#"(coalesce "" @T)"#, "(ternary @T @T @B)", "(shellQuote @T)", r#"(split "-" @T)._0"#,
    ]),
    ('N', &[
        "70000", "(add @N 1)", "(mul @N 2)", "(max @N 1)", "(int (toString @N))", "(add 30000 (len @T))",
        "(add 30000 (index @T 0))", "(int (addf @N 0.5))", "(first (list @N))",
    ]),
    ('B', &[
        "true", r#"(hasPrefix "a" @T)"#, r#"(regexMatch "^a" @T)"#, r#"(eq @T "alpha-Horse1")"#, r#"(lt @T "b")"#,
        r#"(eq @T "" "alpha-Horse1")"#, r#"(has "alpha-Horse1" @L)"#, "(hasKey $.Data.table @T)", "(gt @N 599999)",
        r#"(deepEqual @L (list "alpha-Horse1" "alpha-2"))"#, "(not @B)", "(and @B @B)", "(or @B @B)", r#"(ne @T "")"#,
        "(empty @T)", "(empty (index $.Data.table @T))", r#"(not (and @B @T))"#,
    ]),
    ('L', &[
        "(list @T)", "(list @T @T)", r#"(splitList "-" @T)"#, "(concat @L @L)", "(append @L @T)", "(prepend @L @T)",
        "(reverse @L)", "(sortAlpha @L)", "(uniq @L)", "(compact @L)", "(toStrings @L)", "(toStrings @R)", "(slice @L 0 1)",
        r#"(without (append @L "z") "alpha-Horse1")"#, "(first (chunk 1 @L))", "(values @M)", r#"(pluck "b" @M)"#,
        "(fromJson (toJson @L))", "(keys (dict @T 1))", "(keys (dict @L 1))", "(deepCopy @L)",
    ]),
    ('M', &[
        r#"(dict "a" @T "b" @T)"#, "(merge (dict) @M @M)", "(mergeOverwrite (dict) @M @M)", r#"(pick @M "a" "b")"#,
        r#"(omit @M "c")"#, "(fromJson (toJson @M))", "(index @R 0)", "(last @R)", "(deepCopy @M)",
    ]),
    ('R', &["(list @M)", "(concat @R @R)", "(reverse @R)", "(append @R @M)"]),
]};
