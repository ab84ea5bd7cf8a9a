//! Rules for the properties of a `file`.

use alloc::borrow::Cow;
use alloc::format;

use super::{Ensure, File, Part, keep, settings, words};
use crate::error::Result;
use crate::render::{Field, Template, has_expression, literal};
use crate::resource::Common;
use crate::resource::property::read::{Block, Input};
use crate::resource::property::{Mode, PropertyType, Purpose, RawText, Schema, ready};
use crate::resource::system::download;
use crate::resource::system::paths::require_path;
use crate::value::{Text, Value};

impl<T> File<T> {
    pub(super) fn is_block(&self) -> bool {
        self.into == Some(Part::Block)
    }
}

impl File<Field<Text>> {
    pub(super) fn check(&mut self, common: &Common, block: &Block<'_>) -> Result<()> {
        require_path(common)?;
        self.check_values(block)?;
        if self.template
            && let Some(RawText(Field::Ready(text))) = &self.content
        {
            super::slips::warn_of_file_name(text, block);
            // `--render` must keep a value with the tag `!unsafe` from being evaluated.
            if let Cow::Owned(text) = literal(text) {
                let (text, site) = (text.into(), None);
                self.content = Some(RawText(Field::Deferred(Template { text, site })));
            }
        }
        if self.ensure == Ensure::Absent {
            block.excuse("content");
        }
        if !self.template {
            self.content = block
                .literal("content")?
                .map(|text| RawText(Field::Ready(text)));
        }
        if self.backup && self.ensure == Ensure::Directory {
            return Err(block.fault("backup", "`backup` is only for single files"));
        }
        if self.is_block()
            && (self.comment.trim().is_empty() || self.comment.contains(['\n', '\r']))
        {
            return Err(block.fault(
                "comment",
                "`comment` must be the file's comment prefix, such as \"#\" or \";\"",
            ));
        }
        if self.content.is_some() && self.source.is_some() {
            return Err(block
                .fault("source", "`content` and `source` cannot be used together")
                .clashing_with(&["content"]));
        }
        self.check_source(block)?;
        self.check_tree(block)?;
        if self.force && self.ensure == Ensure::Present {
            let text = "`force` is only for `ensure: absent` and `ensure: directory`";
            return Err(block.fault("force", text).clashing_with(&["ensure"]));
        }
        if self.ensure == Ensure::Present && (self.content.is_some() || self.source.is_some()) {
            super::slips::refuse_force(common, block);
        }
        if self.validate.is_some() && self.ensure == Ensure::Directory && self.into.is_none() {
            let text = "`validate` is only for the content of a file";
            return Err(block.fault("validate", text).clashing_with(&["ensure"]));
        }
        if self.force && &*common.name == "/" {
            return Err(block.fault("force", "`force` cannot be used on /"));
        }
        for key in ["comment", "position", "after", "before"] {
            if !self.is_block() && block.node(key).is_some() {
                return Err(block
                    .fault(key, format!("`{key}` is only for `into: block`"))
                    .clashing_with(&["into"]));
            }
        }
        if self.after.is_some() && self.before.is_some() {
            return Err(block
                .fault("before", "`after` and `before` cannot be used together")
                .clashing_with(&["after"]));
        }
        if self.is_block() && (self.ensure == Ensure::Directory || self.source.is_some()) {
            return Err(block
                .fault("into", "`into: block` is only for the content of a file")
                .clashing_with(&["ensure", "source"]));
        }
        if self.is_block() && self.ensure == Ensure::Present && self.content.is_none() {
            let text = "`into: block` needs `content`";
            return Err(block.fault("into", text).needing(&["content"]));
        }
        let has_no_effect = self.content.is_some() || (self.source.is_some() && !self.recurse);
        if self.ensure == Ensure::Directory && has_no_effect {
            let key = if self.content.is_some() {
                "content"
            } else {
                "source"
            };
            block
                .reading()
                .warn(block.fault(key, format!("`{key}` has no effect on a directory")));
        }
        Ok(())
    }

    /// Checks the properties of `into: ini`, `into: json` and `into: words`.
    fn check_values(&mut self, block: &Block<'_>) -> Result<()> {
        if let Some(name) = &self.variable {
            if self.into != Some(Part::Words) {
                return Err(block
                    .fault("variable", "`variable` needs `into: words`")
                    .needing(&["into"])
                    .clashing_with(&["into"]));
            }
            if !words::is_variable(name) {
                let text = "`variable` must be a name without $ or =, such as GRUB_CMDLINE_LINUX";
                return Err(block.fault("variable", text));
            }
        }
        let Some(part @ (Part::Ini | Part::Json | Part::Words)) = self.into else {
            return match self.values {
                Some(_) => Err(block
                    .fault("values", "`values` needs `into: ini`, `json` or `words`")
                    .needing(&["into"])
                    .clashing_with(&["into"])),
                None => Ok(()),
            };
        };
        let fault = |key, text| Err(block.fault(key, format!("`into: {}` {text}", part.word())));
        for (is_wrong, key, text) in [
            (
                self.content.is_some(),
                "content",
                "takes `values`, not `content`",
            ),
            (
                self.source.is_some(),
                "source",
                "takes `values`, not `source`",
            ),
            (
                self.ensure == Ensure::Directory,
                "into",
                "is only for files",
            ),
            (!self.replace, "replace", "always replaces the given values"),
        ] {
            if is_wrong {
                return fault(key, text);
            }
        }
        let Some(values) = &mut self.values else {
            return fault("into", "needs `values`").map_err(|error| error.needing(&["values"]));
        };
        // `template: false` was already applied while reading the values. Reset it, because a
        // rendered manifest escapes them as templates.
        self.template = true;
        if part != Part::Json {
            values.0.keep_spelling();
        }
        if values.0.has_computed_key() {
            return Ok(());
        }
        settings::check(self).map_err(|error| error.at(block.site("values")))
    }

    fn check_source(&self, block: &Block<'_>) -> Result<()> {
        let has_file = self.source.is_some() && self.ensure == Ensure::Present;
        if self.checksum.is_some() && !has_file && self.ensure != Ensure::Absent {
            return Err(block
                .fault(
                    "checksum",
                    "`checksum` needs a `source` that is a single file",
                )
                .needing(&["source"])
                .clashing_with(&["ensure", "source"]));
        }
        self.headers
            .as_ref()
            .map_or(Ok(()), |headers| download::check_headers(headers, block))
    }

    /// Checks the properties of a directory with `recurse` or `purge`.
    fn check_tree(&self, block: &Block<'_>) -> Result<()> {
        if self.purge && self.recurse != self.source.is_some() {
            let text = "`purge` needs a `source` that contains the files to keep, and `recurse: \
                        true`. Without both, it removes only the files directly in the directory";
            return Err(block
                .fault("purge", text)
                .needing(&["source", "recurse"])
                .clashing_with(&["source", "recurse"]));
        }
        if self.is_flat_purge() && self.ensure != Ensure::Directory {
            return Err(block
                .fault("purge", "`purge` needs `ensure: directory`")
                .needing(&["ensure"])
                .clashing_with(&["ensure"]));
        }
        let has_task = self.source.is_some() || self.owner.is_some() || self.group.is_some();
        if self.recurse && (self.ensure != Ensure::Directory || !has_task) {
            let text = "`recurse` needs `ensure: directory`, and `source`, `owner` or `group`";
            return Err(block
                .fault("recurse", text)
                .needing(&["ensure", "source", "owner", "group"])
                .clashing_with(&["ensure"]));
        }
        if let Some(pattern) = self.keep.iter().find(|it| keep::is_unsupported(it)) {
            let text = format!("`keep` supports *, ? and [a-z], found {pattern}");
            return Err(block.fault("keep", text));
        }
        if !self.keep.is_empty() && !self.purge {
            return Err(block
                .fault("keep", "`keep` needs `purge: true`")
                .needing(&["purge"])
                .clashing_with(&["purge"]));
        }
        Ok(())
    }
}

/// The mode is read from the text of the manifest, in which `0644` and `644` mean the same. An
/// integer from data is refused: its octal digits are lost.
impl PropertyType for Mode {
    const SCHEMA: Schema = Schema::Form("three or four octal digits");
    ready!();

    fn read(at: &Input<'_>) -> Result<Self> {
        let text = mode_text(at)?;
        Self::parse(&text).ok_or_else(|| {
            at.fault(format!(
                "mode must be three or four octal digits, as \"0644\", found {text}"
            ))
        })
    }

    fn show(&self, _: Purpose) -> Option<Value> {
        Some(format!("{self}").into())
    }
}

fn mode_text(at: &Input<'_>) -> Result<Text> {
    let written = at.literal()?;
    if !has_expression(&written).map_err(|error| error.at(at.site()))? {
        return Ok(written);
    }
    match at.typed(&written)? {
        Value::Text(text) => Ok(text),
        Value::Null => Err(
            at.fault("`mode` resolves to nothing: give a default with ?? or lookup(key, default)")
        ),
        number @ Value::Int(_) => Err(at.fault(format!(
            "`mode` resolves to an {}, so its octal digits are lost: quote it in data, as \"0644\"",
            number.kind()
        ))),
        other => Err(at.fault(format!("mode must be octal digits, found {}", other.kind()))),
    }
}
