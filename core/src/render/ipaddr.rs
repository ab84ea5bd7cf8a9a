//! `ipaddr(address, part)`: the parts of an address with a prefix, and the hosts of its network.

use alloc::format;
use core::net::IpAddr;

use super::functions::{between, text};
use crate::error::{Error, Result};
use crate::names::Fuel;
use crate::text::ip::{bits, from_bits, width};
use crate::value::{Value, show};

pub(super) fn call(arguments: &[Value], fuel: &Fuel) -> Result<Value> {
    crate::need!("ipaddr");
    between(
        "ipaddr",
        "2 arguments: address and part",
        arguments,
        &[2, 2],
    )?;
    let written = text("ipaddr", arguments, 0)?;
    let part = match arguments {
        [_, part @ (Value::Text(_) | Value::Int(_) | Value::Float(_))] => show::text(part),
        _ => return Err(wrong_part(arguments.last().map_or("", Value::kind))),
    };
    fuel.text(written.len() + part.len())?;
    // Assuming /32 for a forgotten prefix would give a router a netmask that locks everyone out.
    let parsed = match (written.split_once('/'), &*part) {
        (Some((address, prefix)), _) => parse(address, prefix),
        (None, "address") => parse(written, "0"),
        (None, _) => None,
    };
    let Some((address, prefix)) = parsed else {
        return Err(Error::invalid(format!(
            "ipaddr needs an address with a prefix, such as 10.0.0.1/24, not \"{written}\""
        )));
    };
    let host_mask = u128::MAX.checked_shr(prefix).unwrap_or(0);
    let network = bits(address) & !host_mask;
    let result = match &*part {
        "prefix" => return Ok(i64::from(prefix).into()),
        "address" => bits(address),
        "network" => network,
        "netmask" => !host_mask,
        "broadcast" => network | host_mask,
        number => {
            let unused = u128::BITS - width(address);
            let host = host_number(number, host_mask >> unused, written)? << unused;
            return Ok(format!("{}/{prefix}", from_bits(network | host, address)).into());
        }
    };
    Ok(format!("{}", from_bits(result, address)).into())
}

/// Parses an address and the length of its prefix, which may be written as a netmask.
fn parse(address: &str, prefix: &str) -> Option<(IpAddr, u32)> {
    let address: IpAddr = address.parse().ok()?;
    let Ok(mask) = prefix.parse() else {
        let length = prefix.parse().ok()?;
        return (length <= width(address)).then_some((address, length));
    };
    let length = bits(mask).leading_ones();
    (width(mask) == width(address) && length == bits(mask).count_ones())
        .then_some((address, length))
}

/// Parses a number from 0 to `last`. A negative one counts from the end.
fn host_number(number: &str, last: u128, network: &str) -> Result<u128> {
    let signed: i128 = number.parse().map_err(|_| wrong_part(number))?;
    let host = match signed {
        0.. => Some(signed.unsigned_abs()).filter(|host| *host <= last),
        _ => last.checked_sub(signed.unsigned_abs() - 1),
    };
    host.ok_or_else(|| {
        Error::invalid(format!(
            "ipaddr: {number} is outside the network of {network}"
        ))
    })
}

fn wrong_part(part: &str) -> Error {
    Error::invalid(format!(
        "argument 2 of ipaddr must be address, network, netmask, broadcast, prefix or a whole \
         number, not {part}"
    ))
}
