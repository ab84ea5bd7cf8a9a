//! Reads a grammar, and generates its sentences. `tests/judge/grammars/common.txt` explains the
//! notation.

use anyhow::{Context, Result, ensure};
use indexmap::IndexSet;
use regex::Regex;

use super::inputs::Input;
use crate::dice::Dice;

pub struct Grammar {
    rules: Vec<Node>,
    /// For each rule, whether it can contain itself.
    is_recursive: Vec<bool>,
    start: usize,
    terminals: Vec<String>,
}

#[derive(Clone)]
enum Node {
    /// One of these texts.
    Text(Vec<String>),
    Rule(usize),
    /// The text that a rule has generated last.
    Again(usize),
    /// Directs the following text to this word of the input.
    Word(usize),
    /// One of these sequences. A sequence is listed as often as its weight says.
    Choice(Vec<Vec<Node>>),
    /// A node, repeated one of these numbers of times. The smallest number comes first.
    Repeat(Box<Node>, &'static [usize]),
}

impl Grammar {
    pub fn parse(text: &str) -> Result<Self> {
        let token = Regex::new(r#"#.*|'[^'\n]*'|"[^"\n]*"|`[^`]+`|U\+\w+|[$@]?[\w-]+:?|\S"#)?;
        let tokens = token.find_iter(text).map(|token| token.as_str());
        let tokens = Vec::from_iter(tokens.filter(|token| !token.starts_with('#')));
        let mut parser = Parser {
            tokens: &tokens,
            ..Parser::default()
        };
        for pair in tokens.windows(2).filter(|pair| pair[1] == "=") {
            ensure!(parser.names.insert(pair[0]), "{} has two rules", pair[0]);
        }
        let (mut rules, mut uses) = (Vec::new(), Vec::new());
        while let [name, "=", rest @ ..] = parser.tokens {
            parser.tokens = rest;
            rules.push(parser.choice().with_context(|| format!("rule {name}"))?);
            uses.push(std::mem::take(&mut parser.used));
        }
        ensure!(
            parser.tokens.is_empty(),
            "unexpected {:.60}",
            parser.tokens.join(" ")
        );
        Ok(Self {
            is_recursive: (0..rules.len())
                .map(|rule| reaches_itself(rule, &uses))
                .collect(),
            rules,
            start: parser.rule("input")?,
            terminals: parser.terminals,
        })
    }

    pub fn generate(&self, dice: &mut Dice) -> Input {
        let mut generator = Generator {
            grammar: self,
            fuel: dice.pick(&[3, 6, 10, 16, 24, 40]),
            dice,
            input: vec![String::new()],
            word: 0,
            last: Vec::new(),
        };
        generator.rule(self.start);
        generator.input
    }

    pub fn any_terminal(&self, dice: &mut Dice) -> &str {
        &self.terminals[dice.roll(self.terminals.len())]
    }
}

fn reaches_itself(rule: usize, uses: &[Vec<usize>]) -> bool {
    let (mut is_reached, mut pending) = (vec![false; uses.len()], uses[rule].clone());
    while let Some(next) = pending.pop() {
        if !std::mem::replace(&mut is_reached[next], true) {
            pending.extend(&uses[next]);
        }
    }
    is_reached[rule]
}

#[derive(Default)]
struct Parser<'a> {
    tokens: &'a [&'a str],
    names: IndexSet<&'a str>,
    /// The rules that the current rule uses.
    used: Vec<usize>,
    terminals: Vec<String>,
}

impl Parser<'_> {
    fn choice(&mut self) -> Result<Node> {
        let mut alternatives = Vec::new();
        loop {
            let (mut weight, mut sequence) = (1, Vec::new());
            while !matches!(self.tokens, [] | ["|" | ")", ..] | [_, "=", ..]) {
                let token = self.tokens[0];
                self.tokens = &self.tokens[1..];
                match token.strip_suffix(':') {
                    Some(number) => weight = number.parse()?,
                    None => sequence.push(self.repetition(token)?),
                }
            }
            alternatives.extend(vec![sequence; weight]);
            if !self.skip("|") {
                return Ok(Node::Choice(alternatives));
            }
        }
    }

    fn repetition(&mut self, token: &str) -> Result<Node> {
        let node = self.atom(token)?;
        Ok(match REPETITIONS.iter().find(|(sign, _)| self.skip(sign)) {
            Some((_, counts)) => Node::Repeat(Box::new(node), counts),
            None => node,
        })
    }

    fn atom(&mut self, token: &str) -> Result<Node> {
        let quoted = || &token[1..token.len() - 1];
        Ok(match token.as_bytes() {
            [b'\'' | b'"', _, ..] => self.text(vec![quoted().to_owned()]),
            [b'`', _, ..] => self.text(quoted().split_whitespace().map(str::to_owned).collect()),
            [b'U', b'+', ..] => {
                let character = char::try_from(u32::from_str_radix(&token[2..], 16)?)?;
                self.text(vec![character.to_string()])
            }
            [b'$', ..] => Node::Again(self.rule(&token[1..])?),
            [b'@', ..] => Node::Word(token[1..].parse()?),
            b"(" => {
                let group = self.choice()?;
                ensure!(self.skip(")"), "a parenthesis is not closed");
                group
            }
            _ => {
                let rule = self.rule(token)?;
                self.used.push(rule);
                Node::Rule(rule)
            }
        })
    }

    fn text(&mut self, texts: Vec<String>) -> Node {
        self.terminals.extend_from_slice(&texts);
        Node::Text(texts)
    }

    fn rule(&self, name: &str) -> Result<usize> {
        self.names
            .get_index_of(name)
            .with_context(|| format!("{name} has no rule"))
    }

    fn skip(&mut self, token: &str) -> bool {
        let is_next = self.tokens.first() == Some(&token);
        self.tokens = &self.tokens[usize::from(is_next)..];
        is_next
    }
}

struct Generator<'a> {
    grammar: &'a Grammar,
    dice: &'a mut Dice,
    /// How many more recursive rules may choose freely.
    fuel: usize,
    input: Input,
    word: usize,
    /// The finished rules in their order, each with its word and its text there.
    last: Vec<(usize, usize, std::ops::Range<usize>)>,
}

impl Generator<'_> {
    fn rule(&mut self, rule: usize) {
        let is_recursive = self.grammar.is_recursive[rule];
        let must_end = is_recursive && self.fuel == 0;
        self.fuel = self.fuel.saturating_sub(usize::from(is_recursive));
        let (word, start) = (self.word, self.input[self.word].len());
        self.node(&self.grammar.rules[rule], must_end);
        self.last.push((rule, word, start..self.input[word].len()));
    }

    fn node(&mut self, node: &Node, must_end: bool) {
        let mut choose = |count| if must_end { 0 } else { self.dice.roll(count) };
        match node {
            Node::Text(texts) => self.input[self.word] += &texts[self.dice.roll(texts.len())],
            Node::Rule(rule) => self.rule(*rule),
            Node::Again(wanted) => {
                if let Some((_, word, range)) = self.last.iter().rfind(|(rule, ..)| rule == wanted)
                {
                    let text = self.input[*word][range.clone()].to_owned();
                    self.input[self.word] += &text;
                }
            }
            Node::Word(word) => {
                self.word = *word;
                self.input
                    .resize(self.input.len().max(word + 1), String::new());
            }
            Node::Choice(alternatives) => {
                for node in &alternatives[choose(alternatives.len())] {
                    self.node(node, must_end);
                }
            }
            Node::Repeat(node, counts) => {
                for _ in 0..counts[choose(counts.len())] {
                    self.node(node, must_end);
                }
            }
        }
    }
}

const REPETITIONS: [(&str, &[usize]); 3] = [
    ("?", &[0, 1]),
    ("*", &[0, 0, 0, 1, 1, 2, 3]),
    ("+", &[1, 1, 1, 2, 2, 3, 4]),
];
