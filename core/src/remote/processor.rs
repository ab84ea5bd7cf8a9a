//! Selects the build of ccm that matches a machine's processor.

/// The size of a 32-bit ELF header.
pub(crate) const ELF_HEADER: usize = 52;

/// Maps architecture names from `uname -m` and from Rust to target triples. The last two rows have
/// an alternative triple, which [`target_of`] selects from an ELF header.
const TARGETS: [(&[&str], &str); 7] = [
    (&["x86_64"], "x86_64-unknown-linux-musl"),
    (&["aarch64"], "aarch64-unknown-linux-musl"),
    (&["riscv64"], "riscv64gc-unknown-linux-musl"),
    (&["i686", "x86"], "i686-unknown-linux-musl"),
    (&["armv5tel", "armv5tejl", "armv6l"], ARMV5),
    (&["armv7l", "armv8l", "arm"], ARMV7),
    (&["mips", "mips64"], MIPS),
];
const ARMV5: &str = "armv5te-unknown-linux-musleabi";
const ARMV7: &str = "armv7-unknown-linux-musleabihf";
const MIPS: &str = "mips-unknown-linux-musl";
const MIPSEL: &str = "mipsel-unknown-linux-musl";

/// Returns the target triple for a processor, given the ELF header of any program that runs on it.
/// The result comes from a fixed table, so a remote machine cannot use it to inject a path.
#[must_use]
pub fn target_of(processor: &str, header: &[u8]) -> Option<&'static str> {
    let (_, target) = TARGETS.iter().find(|row| row.0.contains(&processor))?;
    let header = Some(header).filter(|it| it.starts_with(b"\x7fELF"));
    match *target {
        // Some ARMv7 processors have no FPU, so fall back to ARMv5 unless `EF_ARM_ABI_FLOAT_HARD`
        // is set in byte 37.
        ARMV7
            if header
                .and_then(|it| it.get(37))
                .is_none_or(|it| it & 4 == 0) =>
        {
            Some(ARMV5)
        }
        MIPS if is_little_endian(header?) => Some(MIPSEL),
        target => Some(target),
    }
}

fn is_little_endian(header: &[u8]) -> bool {
    header.get(5) == Some(&1)
}

/// Whether an ELF program is statically linked (has no interpreter), given its first few thousand
/// bytes.
#[must_use]
pub fn is_static(program: &[u8]) -> bool {
    const INTERPRETER: usize = 3;
    let number = |at: usize, size: usize| {
        let bytes = program.get(at..at.checked_add(size)?)?.iter();
        let add = |sum: u64, byte: &u8| sum << 8 | u64::from(*byte);
        usize::try_from(if is_little_endian(program) {
            bytes.rev().fold(0, add)
        } else {
            bytes.fold(0, add)
        })
        .ok()
    };
    let (table, size, count) = match program.get(..5) {
        Some(b"\x7fELF\x01") => (number(28, 4), number(42, 2), number(44, 2)),
        Some(b"\x7fELF\x02") => (number(32, 8), number(54, 2), number(56, 2)),
        _ => return false,
    };
    let kind = |index: usize| number(table?.checked_add(index * size?)?, 4);
    let is_other = |index| kind(index).is_some_and(|kind| kind != INTERPRETER);
    count.is_some_and(|count| (0..count).all(is_other))
}
