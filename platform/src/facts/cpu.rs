//! The `cpu` family: one entry for each logical processor, from `/proc/cpuinfo` and `/sys`.

use ccm_core::value::{Member, Value};

use super::{Roots, int, map, record};

pub(super) const INFO: &[Member] = &[
    Member::new("CPU", "cpu"),
    Member::new("VendorID", "vendorId"),
    Member::new("Family", "family"),
    Member::new("Model", "model"),
    Member::new("Stepping", "stepping"),
    Member::new("PhysicalID", "physicalId"),
    Member::new("CoreID", "coreId"),
    Member::new("Cores", "cores"),
    Member::new("ModelName", "modelName"),
    Member::new("Mhz", "mhz"),
    Member::new("CacheSize", "cacheSize"),
    Member::new("Flags", "flags"),
    Member::new("Microcode", "microcode"),
];

pub(super) fn facts(roots: &Roots, wanted: bool) -> Value {
    if wanted && !roots.has_proc {
        return Value::Map(map(Vec::new()));
    }
    let text = if wanted { roots.cpuinfo() } else { "" };
    let info: Vec<Value> = parse(text)
        .into_iter()
        .map(|processor| processor.finish(roots))
        .collect();
    Value::Map(map(vec![("info", info.into())]))
}

struct Processor<'a> {
    number: i64,
    vendor: &'a str,
    family: &'a str,
    model: &'a str,
    stepping: i64,
    physical: &'a str,
    core: &'a str,
    name: &'a str,
    mhz: f64,
    cache: i64,
    flags: Vec<&'a str>,
    microcode: &'a str,
}

impl Processor<'_> {
    /// Converts the processor to its facts. Prefers the clock rate in /sys, and also reads a
    /// missing core ID from there.
    fn finish(self, roots: &Roots) -> Value {
        let attribute = |name: &str| {
            let text = roots.sys(&format!("devices/system/cpu/cpu{}/{name}", self.number));
            text.as_deref().unwrap_or("").trim().to_owned()
        };
        let core = match self.core {
            "" => attribute("topology/core_id"),
            listed => listed.to_owned(),
        };
        let mhz = match attribute("cpufreq/cpuinfo_max_freq").parse::<f64>() {
            Ok(hertz) if hertz > 9_999_000.0 => hertz / 1e6,
            Ok(kilohertz) => kilohertz / 1e3,
            Err(_) => self.mhz,
        };
        let flags = if self.flags.is_empty() {
            Value::Null
        } else {
            self.flags
                .iter()
                .map(|flag| Value::from(*flag))
                .collect::<Vec<_>>()
                .into()
        };
        record(
            INFO,
            vec![
                ("cacheSize", self.cache.into()),
                ("coreId", core.into()),
                ("cores", int(1)),
                ("cpu", self.number.into()),
                ("family", self.family.into()),
                ("flags", flags),
                ("mhz", mhz.into()),
                ("microcode", self.microcode.into()),
                ("model", self.model.into()),
                ("modelName", self.name.into()),
                ("physicalId", self.physical.into()),
                ("stepping", self.stepping.into()),
                ("vendorId", self.vendor.into()),
            ],
        )
    }
}

/// The processors of a `cpuinfo`. Reading stops at a line that is not valid.
fn parse(text: &str) -> Vec<Processor<'_>> {
    let pairs = text.lines().filter_map(|line| line.split_once(':'));
    let entries: Vec<Entry<'_>> = pairs
        .map(|(key, value)| (key.trim(), value.trim()))
        .collect();
    let is_heading = |(key, _): &Entry<'_>| NUMBER.contains(key);
    // An old ARM kernel numbers no processor if it has only one.
    let only = || entries.iter().position(|(key, _)| *key == "Processor");
    let first = entries.iter().position(is_heading).or_else(only);
    let (preface, body) = entries.split_at(first.unwrap_or(entries.len()));
    let valid = body.split(is_malformed).next().unwrap_or_default();
    // Old ARM kernels print one name for all following processors.
    let mut common_name = Section(preface).get(&["Processor"]);
    let sections = valid.chunk_by(|_, next| !is_heading(next)).map(Section);
    sections
        .map(|section| {
            let processor = section.processor(common_name.or(section.get(&["Processor"])));
            common_name = section.get(&["Processor"]).or(common_name);
            processor
        })
        .collect()
}

/// The key and the value of a line.
type Entry<'a> = (&'a str, &'a str);

fn is_malformed(&(key, value): &Entry<'_>) -> bool {
    let is_numeric = NUMBER.contains(&key) || STEPPING.contains(&key) || key == "cache size";
    is_numeric && value != "unknown" && number_in(&(key, value)).is_none()
}

/// The whole number of an entry, also of `cache size: 512 KB` and `revision: 2.1 (pvr 004b 0201)`.
fn number_in(&(key, value): &Entry<'_>) -> Option<i64> {
    let is_end = |letter| matches!((key, letter), ("cache size", ' ') | ("revision", '.'));
    value.split(is_end).next()?.parse().ok()
}

/// The entries of one processor.
struct Section<'s, 'a>(&'s [Entry<'a>]);

impl<'a> Section<'_, 'a> {
    /// The last entry with one of these keys. Each architecture has its own key for a fact.
    fn entry(&self, keys: &[&str]) -> Option<&Entry<'a>> {
        self.0.iter().rfind(|(key, _)| keys.contains(key))
    }

    fn get(&self, keys: &[&str]) -> Option<&'a str> {
        self.entry(keys).map(|(_, value)| *value)
    }

    fn processor(&self, common_name: Option<&'a str>) -> Processor<'a> {
        let text = |keys: &[&str]| self.get(keys).unwrap_or_default();
        let number = |keys: &[&str]| self.entry(keys).and_then(number_in).unwrap_or(0);
        let name = self.get(&["model name", "Model Name", "cpu", "uarch", "cpu model"]);
        // Some vendors name their chip after the lines of its core.
        let is_renamed = matches!(
            self.entry(&["CPU part", "model name"]),
            Some(("model name", _))
        );
        // For IBM's POWER, the name is the only source of vendor, family and model.
        let power = name.filter(|name| name.contains("POWER"));
        let vendor = power.map_or_else(|| self.vendor(), |_| "IBM");
        let arm_part = self
            .get(&["CPU part"])
            .filter(|_| vendor == "ARM" && !is_renamed);
        let arm_name = arm_part.map(|part| known(ARM_PARTS, part).unwrap_or("Undefined"));
        let model = self.get(&["model", "CPU part", "mimpid"]);
        let mhz = text(&["cpu MHz", "cpu MHz dynamic", "clock"]);
        Processor {
            number: number(NUMBER),
            vendor,
            family: power.map_or(text(&["cpu family", "marchid"]), |_| "POWER"),
            model: model.or_else(|| power?.split(' ').next()).unwrap_or(""),
            stepping: number(STEPPING),
            physical: text(&["physical id", "hart"]),
            core: text(&["core id"]),
            name: arm_name.or(name).or(common_name).unwrap_or_default(),
            mhz: mhz.trim_end_matches("MHz").parse().unwrap_or_default(),
            cache: number(&["cache size"]),
            flags: self.flags(),
            microcode: text(&["microcode"]),
        }
    }

    fn vendor(&self) -> &'a str {
        let registries = [
            ("CPU implementer", IMPLEMENTERS),
            ("mvendorid", RISC_V_VENDORS),
        ];
        let by_id = |(key, names)| known(names, self.get(&[key])?);
        let name = registries.into_iter().find_map(by_id);
        name.or(self.get(&["vendor_id", "vendorId"])).unwrap_or("")
    }

    fn flags(&self) -> Vec<&'a str> {
        let Some(words) = self.get(&["flags", "Features"]) else {
            return risc_v_flags(self.get(&["isa", "hart isa"]).unwrap_or_default());
        };
        let words = words.split([' ', ',']);
        words.filter(|word| !word.is_empty()).collect()
    }
}

/// Splits an ISA string such as `rv64imac_zicsr` into its extensions: single letters, then words.
fn risc_v_flags(isa: &str) -> Vec<&str> {
    let Some(rest) = isa.strip_prefix("rv64").or(isa.strip_prefix("rv32")) else {
        return Vec::new();
    };
    let (letters, words) = rest.split_once('_').unwrap_or((rest, ""));
    let letters = letters
        .char_indices()
        .map(|(at, letter)| &letters[at..at + letter.len_utf8()]);
    letters
        .chain(words.split('_').filter(|word| !word.is_empty()))
        .collect()
}

/// Looks up the name for a hexadecimal ID in `table`.
fn known(table: &[(u16, &'static str)], value: &str) -> Option<&'static str> {
    let number = u16::from_str_radix(value.trim_start_matches("0x"), 16).ok()?;
    table
        .iter()
        .find(|(known, _)| *known == number)
        .map(|(_, name)| *name)
}

/// The keys that start the entries of a processor.
const NUMBER: &[&str] = &["processor", "cpu number"];
const STEPPING: &[&str] = &["stepping", "CPU revision", "revision"];

const IMPLEMENTERS: &[(u16, &str)] = &[
    (0x41, "ARM"),
    (0x42, "Broadcom"),
    (0x43, "Cavium"),
    (0x44, "DEC"),
    (0x46, "Fujitsu"),
    (0x48, "HiSilicon"),
    (0x49, "Infineon"),
    (0x4d, "Motorola/Freescale"),
    (0x4e, "NVIDIA"),
    (0x50, "APM"),
    (0x51, "Qualcomm"),
    (0x56, "Marvell"),
    (0x61, "Apple"),
    (0x69, "Intel"),
    (0xc0, "Ampere"),
];

const RISC_V_VENDORS: &[(u16, &str)] = &[
    (0x31e, "Andes"),
    (0x029, "Microchip"),
    (0x127, "MIPS"),
    (0x489, "SiFive"),
    (0x5b7, "T-Head"),
];

/// Part numbers of ARM's own designs, with the names that gopsutil gives the reference.
const ARM_PARTS: &[(u16, &str)] = &[
    (0x810, "ARM810"),
    (0x920, "ARM920"),
    (0x922, "ARM922"),
    (0x926, "ARM926"),
    (0x940, "ARM940"),
    (0x946, "ARM946"),
    (0x966, "ARM966"),
    (0xa20, "ARM1020"),
    (0xa22, "ARM1022"),
    (0xa26, "ARM1026"),
    (0xb02, "ARM11 MPCore"),
    (0xb36, "ARM1136"),
    (0xb56, "ARM1156"),
    (0xb76, "ARM1176"),
    (0xc05, "Cortex-A5"),
    (0xc07, "Cortex-A7"),
    (0xc08, "Cortex-A8"),
    (0xc09, "Cortex-A9"),
    (0xc0d, "Cortex-A17"),
    (0xc0f, "Cortex-A15"),
    (0xc0e, "Cortex-A17"),
    (0xc14, "Cortex-R4"),
    (0xc15, "Cortex-R5"),
    (0xc17, "Cortex-R7"),
    (0xc18, "Cortex-R8"),
    (0xc20, "Cortex-M0"),
    (0xc21, "Cortex-M1"),
    (0xc23, "Cortex-M3"),
    (0xc24, "Cortex-M4"),
    (0xc27, "Cortex-M7"),
    (0xc60, "Cortex-M0+"),
    (0xd01, "Cortex-A32"),
    (0xd02, "Cortex-A34"),
    (0xd03, "Cortex-A53"),
    (0xd04, "Cortex-A35"),
    (0xd05, "Cortex-A55"),
    (0xd06, "Cortex-A65"),
    (0xd07, "Cortex-A57"),
    (0xd08, "Cortex-A72"),
    (0xd09, "Cortex-A73"),
    (0xd0a, "Cortex-A75"),
    (0xd0b, "Cortex-A76"),
    (0xd0c, "Neoverse-N1"),
    (0xd0d, "Cortex-A77"),
    (0xd0e, "Cortex-A76AE"),
    (0xd13, "Cortex-R52"),
    (0xd20, "Cortex-M23"),
    (0xd21, "Cortex-M33"),
    (0xd40, "Neoverse-V1"),
    (0xd41, "Cortex-A78"),
    (0xd42, "Cortex-A78AE"),
    (0xd43, "Cortex-A65AE"),
    (0xd44, "Cortex-X1"),
    (0xd46, "Cortex-A510"),
    (0xd47, "Cortex-A710"),
    (0xd48, "Cortex-X2"),
    (0xd49, "Neoverse-N2"),
    (0xd4a, "Neoverse-E1"),
    (0xd4b, "Cortex-A78C"),
    (0xd4c, "Cortex-X1C"),
    (0xd4d, "Cortex-A715"),
    (0xd4e, "Cortex-X3"),
    (0xd4f, "Neoverse-V2"),
    (0xd80, "Cortex-A520"),
    (0xd81, "Cortex-A720"),
    (0xd82, "Cortex-X4"),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_that_is_none_ends_the_list() {
        let found = parse("processor: 0\nmodel: 1\nstepping: x\nmodel: 2\nprocessor: 1\n");
        assert_eq!((found.len(), found[0].model), (1, "1"));
        assert_eq!(parse("processor: 0\nprocessor: x\nprocessor: 2\n").len(), 1);
        assert!(parse("model: 1\n\0\u{fffd}").is_empty());
    }

    #[test]
    fn only_a_cache_size_and_a_revision_have_text_after_their_number() {
        let found = parse("processor: 0\ncache size: 512 KB\nrevision: 2.1 (pvr 004b 0201)\n");
        assert_eq!((found[0].cache, found[0].stepping), (512, 2));
        assert_eq!(parse("processor: 0\nCPU revision: 5 & 3\n")[0].stepping, 0);
    }

    #[test]
    fn a_later_name_replaces_an_earlier_one() {
        let core = "processor: 0\nCPU implementer: 0x41\nCPU part: 0xd03\n";
        assert_eq!(parse(core)[0].name, "Cortex-A53");
        assert_eq!(parse(&format!("{core}model name: S905"))[0].name, "S905");
        let found = parse("Processor: a\nprocessor: 0\nProcessor: b\nprocessor: 1\n");
        assert_eq!((found[0].name, found[1].name), ("a", "b"));
    }

    #[test]
    fn small_boards_have_a_named_processor() {
        let arm = parse("Processor: ARM926EJ-S rev 5 (v5l)\nBogoMIPS: 226.09\n");
        assert_eq!((arm.len(), arm[0].name), (1, "ARM926EJ-S rev 5 (v5l)"));
        let mips = parse("system type: MT7621\nprocessor: 0\ncpu model: MIPS 1004Kc V2.15\n");
        assert_eq!(mips[0].name, "MIPS 1004Kc V2.15");
        assert_eq!(risc_v_flags("rv32im"), ["i", "m"]);
    }

    #[test]
    fn flags_of_risc_v_are_letters_and_words() {
        assert_eq!(
            risc_v_flags("rv64imc_zicsr_zba"),
            ["i", "m", "c", "zicsr", "zba"]
        );
        assert!(risc_v_flags("mips1 mips2").is_empty());
    }
}
