//! Powers of floats.

/// `x` to the power of `y`.
///
/// Whole exponents and square roots do not go through `libm::pow`. It rounds differently, which
/// would change the last digits in files that manifests have written.
#[must_use]
pub fn pow(x: f64, y: f64) -> f64 {
    let power = match y.abs() {
        0.5 => libm::sqrt(x),
        whole if whole % 1.0 == 0.0 && whole < u64::MAX as f64 => by_squaring(x, whole as u64),
        _ => return libm::pow(x, y),
    };
    if !power.is_normal() {
        // Zeros, infinities and NaN have their own rules, and `2 ** -1074` must not overflow.
        libm::pow(x, y)
    } else if y < 0.0 {
        1.0 / power
    } else {
        power
    }
}

/// Exponentiation by squaring: each set bit of the exponent selects a square of the base.
fn by_squaring(base: f64, exponent: u64) -> f64 {
    let squares = core::iter::successors(Some(base), |square| Some(square * square));
    let bits = 0..u64::BITS - exponent.leading_zeros();
    let selected = bits
        .zip(squares)
        .filter(|(bit, _)| (exponent >> bit) & 1 == 1);
    selected.map(|(_, square)| square).product()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whole_exponents_keep_their_digits() {
        assert_eq!(pow(1.1, 8.0), 2.143588810000001);
        assert_eq!(pow(10.0, -3.0), 0.001);
    }

    #[test]
    fn the_special_cases_are_those_of_ieee_754() {
        let (inf, nan) = (f64::INFINITY, f64::NAN);
        for (x, y, wanted) in [
            (nan, 0.0, 1.0),
            (1.0, nan, 1.0),
            (-0.0, -3.0, -inf),
            (-0.0, -2.0, inf),
            (-0.0, 3.0, -0.0),
            (-1.0, inf, 1.0),
            (0.5, -inf, inf),
            (-inf, 3.0, -inf),
            (-inf, -2.0, 0.0),
            (inf, -1.0, 0.0),
            (-1.0, 1e300, 1.0),
            (2.0, 1e300, inf),
            (2.0, 0.5, core::f64::consts::SQRT_2),
            (2.0, 1023.0, 8.98846567431158e307),
            (2.0, -1074.0, 5e-324),
        ] {
            assert_eq!(pow(x, y).to_bits(), wanted.to_bits(), "{x} ** {y}");
        }
        assert!(pow(-8.0, 1.0 / 3.0).is_nan());
    }
}
