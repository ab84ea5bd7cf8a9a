//! Parses the `answers` property. The `debconf` module applies the answers.

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::sync::atomic::{AtomicBool, Ordering::Relaxed};

use super::questions::Questions;
use crate::error::Result;
use crate::resource::property::read::Input;
use crate::resource::property::{PropertyType, Purpose, Schema, ready};
use crate::text::secret::Secrets;
use crate::value::{NameSet, Text, Value};

/// Debconf questions and their answers, in debconf's format.
#[derive(Clone, Debug, Default)]
pub(crate) struct Answers(Arc<[Answer]>);

#[derive(Debug)]
struct Answer {
    question: Text,
    text: Text,
    /// Whether debconf has said that the answer is not a password. All copies of a resource share
    /// this flag.
    is_public: AtomicBool,
}

impl Answers {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Each question with its answer.
    pub(super) fn iter(&self) -> impl ExactSizeIterator<Item = (&Text, &Text)> {
        self.0.iter().map(|it| (&it.question, &it.text))
    }

    /// Notes which answers are not passwords. Until then, all are secrets.
    pub(super) fn classify(&self, questions: &Questions) {
        for answer in &*self.0 {
            let question = questions.get(&answer.question);
            let is_public = question.is_some_and(|it| !it.is_secret());
            answer.is_public.store(is_public, Relaxed);
        }
    }
}

impl PropertyType for Answers {
    const SCHEMA: Schema = Schema::Map;
    const OPTIONAL: bool = true;
    ready!();

    fn read(at: &Input<'_>) -> Result<Self> {
        let (mut all, mut questions) = (Vec::new(), NameSet::default());
        for layer in at.layers()? {
            for (question, value) in layer.entries()? {
                let is_plain =
                    |letter: u8| letter.is_ascii_alphanumeric() || b"+-./_@".contains(&letter);
                // Do not show the key in the error: in a YAML flow map, the part of an unquoted
                // password after a comma is parsed as a key.
                if !question.contains('/') || !question.bytes().all(is_plain) {
                    let text = "a key of `answers` must be a question such as postfix/mailname; \
                                quote an answer that has a comma";
                    return Err(value.fault(text).about(at.key));
                }
                if questions.insert(question.into()) {
                    all.push(Answer {
                        question: question.into(),
                        text: answer(question, &value)?,
                        is_public: AtomicBool::new(false),
                    });
                }
            }
        }
        Ok(Self(all.into()))
    }

    fn show(&self, purpose: Purpose) -> Option<Value> {
        let shown =
            |(question, answer): (&Text, &Text)| Some((question.clone(), answer.show(purpose)?));
        (!self.0.is_empty()).then(|| Value::Map(self.iter().filter_map(shown).collect()))
    }

    fn add_secrets(&self, secrets: &mut Secrets) {
        let is_secret =
            |it: &&Answer| !it.is_public.load(Relaxed) && it.text.parse::<bool>().is_err();
        let texts: Vec<&str> = self
            .0
            .iter()
            .filter(is_secret)
            .map(|it| &*it.text)
            .collect();
        secrets.add_all(&texts);
    }

    fn missing() -> Option<Self> {
        Some(Self::default())
    }
}

/// Reads one answer. Errors never include it, since it may be a password.
fn answer(question: &str, at: &Input<'_>) -> Result<Text> {
    let fault = |text: &str| {
        let text = format!("the answer to {question} {text}");
        at.fault(text).about(at.key)
    };
    let scalar = |at: &Input<'_>| match at.value() {
        Value::Bool(flag) => Ok(Text::from(if flag { "true" } else { "false" })),
        Value::Int(_) | Value::Float(_) | Value::Text(_) => at.text(),
        Value::Null | Value::List(_) | Value::Map(_) => Err(fault(
            "must be text, a number, true, false or a list of these; \"\" is the empty answer",
        )),
    };
    let at = at.evaluated()?;
    let answer = if at.node().items().is_some() {
        let mut choices: Vec<String> = Vec::new();
        for item in at.items()? {
            choices.push(scalar(&item)?.replace(',', "\\,"));
        }
        choices.join(", ").into()
    } else {
        scalar(&at)?
    };
    if answer.contains("\\n") {
        return Err(fault(
            "cannot have a backslash before an n: debconf would store a line break",
        ));
    }
    Ok(answer)
}
