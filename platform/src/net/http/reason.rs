//! Why a request failed, in words for the user, and whether another attempt may succeed.

use std::io::ErrorKind;

use ureq::http::StatusCode;
use ureq::{Error, Timeout};

use crate::net::tls;

/// The reason, to be read after "HTTP request to … failed:".
pub(super) fn of(error: &Error) -> String {
    if let Some(error) = of_tls(error) {
        return tls::explain(error);
    }
    match error {
        Error::HostNotFound => "the host name cannot be resolved".to_owned(),
        Error::Timeout(Timeout::Resolve) => "the host name was not resolved in time".to_owned(),
        Error::Timeout(Timeout::Connect) => "the connection attempt timed out".to_owned(),
        Error::Timeout(_) => "timed out waiting for the server".to_owned(),
        Error::Io(error) if error.kind() == ErrorKind::UnexpectedEof => CLOSED.to_owned(),
        Error::BodyStalled => CLOSED.to_owned(),
        Error::Io(error) => error.to_string(),
        Error::Protocol(error) => format!("the answer is not valid HTTP: {error}"),
        Error::ConnectProxyFailed(reason) => {
            format!("the proxy did not connect to the server: {reason}")
        }
        Error::Other(error) => error.to_string(),
        error => error.to_string(),
    }
}

/// Whether another attempt may succeed after this error.
pub(super) fn is_temporary(error: &Error) -> bool {
    match error {
        Error::Io(_) => of_tls(error).is_none(),
        // A body stalls if the connection ends within a line between two chunks.
        Error::Timeout(_) | Error::ConnectionFailed | Error::BodyStalled => true,
        // `ureq` gives the proxy's status only as the end of a text, and none if the proxy hung up.
        Error::ConnectProxyFailed(text) => {
            let status = text
                .rsplit_once('/')
                .and_then(|(_, code)| code.parse().ok());
            status.is_none_or(is_busy)
        }
        _ => false,
    }
}

/// Whether a server or a proxy that answers with this status may serve the request later.
pub(super) fn is_busy(status: StatusCode) -> bool {
    status.is_server_error()
        || matches!(
            status,
            StatusCode::REQUEST_TIMEOUT | StatusCode::TOO_MANY_REQUESTS
        )
}

/// The TLS error behind a failure, if there is one. A retry would fail in the same way.
fn of_tls(error: &Error) -> Option<&rustls::Error> {
    match error {
        Error::Io(error) => error.get_ref()?.downcast_ref(),
        _ => None,
    }
}

const CLOSED: &str = "the server closed the connection too early";
