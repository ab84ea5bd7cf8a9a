//! `source`: what a file is copied from.

use crate::error::Result;
use crate::host::{Content, Download};
use crate::render::Env;
use crate::resource::property::read::Input;
use crate::resource::property::{PropertyType, Purpose, Schema, TextValue};
use crate::resource::system::paths::locate_source;
use crate::text::address::is_remote;
use crate::value::{Text, Value};

/// A path relative to the directory of the manifest, or the address of a file on a server.
#[derive(Clone, Debug)]
pub struct Source<T>(pub T);

impl<T: TextValue> PropertyType for Source<T> {
    const SCHEMA: Schema = Schema::Form("a path, or an address as https://example.net/motd");
    type Resolved = Source<Text>;

    fn read(at: &Input<'_>) -> Result<Self> {
        T::read(at).map(Self)
    }

    fn resolve(&self, key: &'static str, env: &Env<'_>) -> Result<Source<Text>> {
        locate_source(&self.0.resolve(key, env)?, env).map(Source)
    }

    fn show(&self, _: Purpose) -> Option<Value> {
        Some(self.0.as_ref().into())
    }

    fn is_empty(&self) -> bool {
        self.0.as_ref().is_empty()
    }
}

impl Source<Text> {
    /// The address; `None` for a path.
    pub(super) fn address(&self) -> Option<&str> {
        is_remote(&self.0).then_some(&*self.0)
    }

    /// The content for [`Files::write`](crate::host::Files::write). A download has at most `limit`
    /// bytes.
    pub(super) fn content(&self, limit: u64) -> Content<'_> {
        match self.address() {
            Some(address) => Content::Download(Download {
                address,
                headers: &[],
                digest: None,
                limit,
            }),
            None => Content::CopyOf(&self.0),
        }
    }
}
