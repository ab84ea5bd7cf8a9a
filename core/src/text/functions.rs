//! The table of ccm's own functions, which expressions, jet and Go templates share.
//!
//! It says where a function is offered, which files `--host` must send for it, and whether an error
//! may show its argument. A new function takes a row here, and a match arm in `render::functions`.

/// A function of ccm.
pub(crate) struct Function {
    pub(crate) name: &'static str,
    /// The template languages that call this function. Expressions can call every function.
    pub(crate) languages: Languages,
    pub(crate) access: Access,
    pub(crate) argument: Argument,
    /// Whether the name always means the function. Otherwise only a call finds it, and a variable
    /// may hide it. A new function must not reserve its name, since manifests may use that.
    pub(crate) is_reserved: bool,
    /// The part that a build needs for this function.
    pub(crate) part: Option<&'static str>,
}

/// A set of template languages.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Languages {
    Neither,
    Jet,
    Go,
    Both,
}

/// What a function needs besides its arguments and the variables.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Access {
    /// Expressions in data can call the function too. These rows must come first.
    Nothing,
    Machine,
}

/// The meaning of a function's first argument.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Argument {
    Other,
    /// The path of a value in the facts, the data or the environment.
    Key,
    /// The path of a file that is read.
    File,
    /// The path of a file that is only tested, and may be missing.
    TestedFile,
    /// A path with wildcards.
    Pattern,
    /// The path of a template, or the text of one.
    Template,
}

impl Function {
    /// The function of that name.
    pub(crate) fn named(name: &str) -> Option<&'static Self> {
        FUNCTIONS.iter().find(|function| function.name == name)
    }

    /// Whether `language`, which is jet or Go, calls this function.
    pub(crate) fn is_in(&self, language: Languages) -> bool {
        self.languages == language || self.languages == Languages::Both
    }

    /// Whether the first argument can be the path of a file.
    pub(crate) fn takes_path(&self) -> bool {
        self.reads_file() || matches!(self.argument, Argument::TestedFile | Argument::Pattern)
    }

    /// Whether the result can come from the content of a file that the first argument names.
    pub(crate) fn reads_file(&self) -> bool {
        matches!(self.argument, Argument::File | Argument::Template)
    }

    /// Whether a function has this name, but does not [reserve](Function::is_reserved) it.
    pub(crate) fn is_unreserved(name: &str) -> bool {
        Self::named(name).is_some_and(|function| !function.is_reserved)
    }

    const fn unreserved(mut self) -> Self {
        self.is_reserved = false;
        self
    }

    const fn of(mut self, part: &'static str) -> Self {
        self.part = Some(part);
        self
    }
}

/// All functions.
#[rustfmt::skip]
pub(crate) static FUNCTIONS: &[Function] = &[
    row("lookup",         Languages::Both,    Access::Nothing, Argument::Key),
    row("shellQuote",     Languages::Both,    Access::Nothing, Argument::Other),
    // jet gets `printf` with the functions of expressions, and Go has its own.
    row("printf",         Languages::Neither, Access::Nothing, Argument::Other),
    row("ipaddr",         Languages::Both,    Access::Nothing, Argument::Other).of("ipaddr").unreserved(),
    row("glob",           Languages::Both,    Access::Machine, Argument::Pattern).of("glob").unreserved(),
    row("file",           Languages::Both,    Access::Machine, Argument::File),
    row("readFile",       Languages::Both,    Access::Machine, Argument::File),
    row("fileExists",     Languages::Both,    Access::Machine, Argument::TestedFile),
    // In Go, `template` is an action.
    row("template",       Languages::Jet,     Access::Machine, Argument::Template),
    row("jet",            Languages::Go,      Access::Machine, Argument::Template),
    row("kvGet",          Languages::Both,    Access::Machine, Argument::Other).of("nats"),
    row("registrations",  Languages::Both,    Access::Machine, Argument::Other).of("nats"),
    row("rebootRequired", Languages::Both,    Access::Machine, Argument::Other),
    row("output",         Languages::Both,    Access::Machine, Argument::Other).of("commands").unreserved(),
    row("succeeds",       Languages::Both,    Access::Machine, Argument::Other).of("commands").unreserved(),
];

const fn row(
    name: &'static str,
    languages: Languages,
    access: Access,
    argument: Argument,
) -> Function {
    Function {
        name,
        languages,
        access,
        argument,
        is_reserved: true,
        part: None,
    }
}
