//! Downloads from web servers. A connection that breaks is opened again, and the download continues
//! where it stopped.

use std::fs::File;
use std::io::{Read, Write};
use std::time::{Duration, Instant};

use ccm_core::error::Cause;
use ccm_core::{Error, Result};
use ureq::config::RedirectAuthHeaders;
use ureq::http::{Response, StatusCode};
use ureq::unversioned::resolver::DefaultResolver;
use ureq::unversioned::transport::{ConnectProxyConnector, Connector, TcpConnector};
use ureq::{Agent, Body};

use self::names::Reset;
use super::download::{Download, Pipe};
use super::tls;
use crate::os::errno::refusal;
use crate::reader::Reader;
use crate::sha256::Sha256;
use crate::source::Answer;
use crate::unpack::Compression;

mod connector;
mod headers;
mod names;
mod proxy;
mod reason;
mod request;
mod url;

pub(crate) use request::prepare;
pub(crate) use url::Url;

/// The timeouts for each phase of a request.
#[derive(Clone, Copy)]
struct Limits {
    /// The timeout for resolving the host name, and again for connecting.
    connect: Duration,
    /// The timeout for the response headers, and for each later read.
    answer: Duration,
    /// No request is repeated after this time without data.
    retry: Duration,
}

const LIMITS: Limits = Limits {
    connect: Duration::from_secs(10),
    answer: Duration::from_secs(30),
    retry: Duration::from_secs(45),
};

/// Maximum number of redirects, as in browsers.
const REDIRECTS: usize = 20;

/// The back-off delays between retries. The sequence restarts whenever new data arrives.
const PAUSES: [Duration; 7] = [
    Duration::from_millis(250),
    Duration::from_millis(500),
    Duration::from_secs(1),
    Duration::from_secs(2),
    Duration::from_secs(4),
    Duration::from_secs(4),
    Duration::from_secs(8),
];

/// This many of the [`PAUSES`] are used before any data has arrived. The others are for a server
/// that is restarted during a download.
const FIRST_PAUSES: usize = 4;

/// How long the reader of a download waits for data. It exceeds [`LIMITS`], so that the download
/// times out first and reports the cause.
pub(crate) const PATIENCE: Duration = Duration::from_secs(120);

/// Starts a download, and returns a pipe from which to read the data. The pipe stays empty if
/// `known` is still the latest version.
///
/// # Errors
/// If no thread can be started.
pub(crate) fn download(url: Url, known: Option<String>) -> Result<(File, Download)> {
    start(url, known, LIMITS)
}

fn start(url: Url, known: Option<String>, limits: Limits) -> Result<(File, Download)> {
    let agent = agent(limits, &tls::Files::from_environment(), Reset::Fails);
    Download::start(move |out| {
        let transfer = Transfer {
            agent: &agent,
            limits,
            url: &url,
            known,
            out,
            done: 0,
            answer: Answer::default(),
            sums: Default::default(),
            missing: None,
            coding: None,
            pause: Duration::ZERO,
        };
        transfer.run()
    })
}

fn agent(limits: Limits, files: &tls::Files, reset: Reset) -> Agent {
    let config = Agent::config_builder()
        .http_status_as_error(false)
        .redirect_auth_headers(RedirectAuthHeaders::SameHost)
        .max_redirects(0)
        .max_redirects_will_error(false)
        // Each request sets its own proxy: see `proxy`.
        .proxy(None)
        // One request for each connection: see `names`.
        .max_idle_connections(0)
        // Ask for no compression: a download resumes at a byte offset of the original file.
        .accept_encoding("identity")
        .user_agent(concat!("ccm/", env!("CARGO_PKG_VERSION")))
        .timeout_resolve(Some(limits.connect))
        .timeout_connect(Some(limits.connect))
        .timeout_recv_response(Some(limits.answer))
        .timeout_per_read(Some(limits.answer))
        .build();
    let tls = connector::TlsConnector(files.config().map_err(|error| error.to_string()));
    let connector =
        ().chain(ConnectProxyConnector::default())
            .chain(TcpConnector::default())
            .chain(tls)
            .chain(names::NamesConnector(reset));
    Agent::with_parts(config, connector, DefaultResolver::default())
}

/// The state of one download over all of its connections.
struct Transfer<'a> {
    agent: &'a Agent,
    limits: Limits,
    url: &'a Url,
    /// The version that the caller already has.
    known: Option<String>,
    out: Pipe,
    /// The number of bytes written to the pipe so far.
    done: u64,
    /// The response metadata, including the version of the file being downloaded.
    answer: Answer,
    /// For a file without a version: the digests of the bytes that were passed on, and of the same
    /// bytes after a restart of the download.
    sums: [Sha256; 2],
    /// The status with which the server says that it has no such file.
    missing: Option<StatusCode>,
    /// What the server has compressed the file with. `done` counts decompressed bytes.
    coding: Option<Compression>,
    /// The pause that the server has asked for.
    pause: Duration,
}

/// What a request asks for.
#[derive(Clone, Copy)]
enum Wanted {
    Content,
    Headers,
}

/// Why an attempt has failed, and whether another one may succeed.
struct Failure {
    text: String,
    is_temporary: bool,
}

/// Builds the error for a file that a reachable server does not have.
fn missing(url: &Url, status: StatusCode) -> Error {
    let text = format!("failed with status {status}");
    refusal("HTTP request to", url.to_string(), Cause::NotFound, text)
}

impl Transfer<'_> {
    fn run(mut self) -> Result<Answer> {
        let mut pauses = PAUSES[..FIRST_PAUSES].iter();
        let mut last_data = Instant::now();
        loop {
            let before = self.done;
            let Err(failure) = self.attempt() else {
                return Ok(self.answer);
            };
            if self.done > before {
                pauses = PAUSES.iter();
                last_data = Instant::now();
            }
            let asked = std::mem::take(&mut self.pause);
            let is_in_time = last_data.elapsed().saturating_add(asked) < self.limits.retry;
            let may_repeat = failure.is_temporary && is_in_time;
            match pauses.next().filter(|_| may_repeat) {
                Some(pause) => std::thread::sleep(asked.max(*pause)),
                None => {
                    return Err(match self.missing {
                        Some(status) => missing(self.url, status),
                        None => Error::invalid(failure.text).temporary_if(failure.is_temporary),
                    });
                }
            }
        }
    }

    /// Makes one request, and writes the new bytes of the body to the pipe.
    fn attempt(&mut self) -> std::result::Result<(), Failure> {
        let mut response = self.request(Wanted::Content)?;
        if self.hides_older_file(&response) {
            self.known = None;
            response = self.request(Wanted::Content)?;
        }
        let skipped = self.check(&response)?;
        let is_part = response.status() == StatusCode::PARTIAL_CONTENT;
        let size = headers::whole_size(&response).filter(|_| is_part);
        let mut body = Reader::new(response.into_body().into_reader());
        match self.coding.filter(|_| !self.answer.is_unchanged) {
            Some(coding) => self.pass(&mut coding.decoder(&mut body), skipped)?,
            None => self.pass(&mut body, skipped)?,
        }
        // Retry if the server sent only part of the requested range.
        match size {
            Some(size) if self.done < size => Err(Failure {
                is_temporary: true,
                ..self.refused("the server sent only a part of the file")
            }),
            _ => Ok(()),
        }
    }

    /// Whether a "not modified" response hides that the file was replaced by an older one. If the
    /// response has no date, a `HEAD` request asks for it. If there is still none, returns `true`
    /// so that the content is compared.
    fn hides_older_file(&self, response: &Response<Body>) -> bool {
        let known = self.known.as_deref().filter(|it| !it.starts_with('"'));
        let (Some(known), StatusCode::NOT_MODIFIED) = (known, response.status()) else {
            return false;
        };
        let differs =
            |response: &Response<Body>| Some(response.headers().get("Last-Modified")? != known);
        let ask = || differs(&self.request(Wanted::Headers).ok()?);
        differs(response).or_else(ask).unwrap_or(true)
    }

    /// Sends a request and follows redirects. This is not left to `ureq`, which would forward
    /// possibly secret headers to any host.
    fn request(&self, wanted: Wanted) -> std::result::Result<Response<Body>, Failure> {
        let mut redirected: Option<Url> = None;
        for _ in 0..=REDIRECTS {
            let url = redirected.as_ref().unwrap_or(self.url);
            let response = self.request_from(url, wanted)?;
            match location(&response) {
                Some(location) => redirected = Some(self.redirected(url, &location)?),
                None => return Ok(response),
            }
        }
        Err(self.refused("too many redirects"))
    }

    fn request_from(
        &self,
        url: &Url,
        wanted: Wanted,
    ) -> std::result::Result<Response<Body>, Failure> {
        let proxy = proxy::from_environment(&url.uri());
        let proxy = proxy.map_err(|error| self.refused(&error.to_string()))?;
        let request = match wanted {
            Wanted::Content => self.agent.get(url.uri()),
            Wanted::Headers => self.agent.head(url.uri()),
        };
        let cache = proxy::cache_header(proxy.as_ref(), url);
        let mut request = request.config().proxy(proxy).build();
        for (name, value) in cache.into_iter().chain(url.all_headers()) {
            request = request.header(name, value);
        }
        if self.done > 0 {
            // Only resume a file with a version, or the rest could belong to another file. Other
            // files, and compressed transfers, start again from the beginning.
            if let (Some(version), None) = (&self.answer.version, self.coding) {
                request = request
                    .header("Range", format!("bytes={}-", self.done))
                    .header("If-Range", version);
            }
        } else if let (Some(version), Wanted::Content) = (&self.known, wanted) {
            let is_tag = version.starts_with('"');
            let name = if is_tag {
                "If-None-Match"
            } else {
                "If-Modified-Since"
            };
            request = request.header(name, version);
        }
        request.call().map_err(|error| self.failure(&error))
    }

    fn redirected(&self, from: &Url, location: &str) -> std::result::Result<Url, Failure> {
        match from.redirected(location) {
            Ok(Some(url)) if from.is_secure() && !url.is_secure() => Err(self.refused(&format!(
                "the server redirects to {url}, which is not encrypted; use that address directly if you \
                 trust it"
            ))),
            Ok(Some(url)) => Ok(url),
            _ => Err(self.refused("the server redirects to an address that is not supported")),
        }
    }

    fn refused(&self, reason: &str) -> Failure {
        Failure {
            text: format!("HTTP request to {} failed: {reason}", self.url),
            is_temporary: false,
        }
    }

    /// Checks the status and version of a response. Returns how many bytes of its body were
    /// received before, and must be skipped.
    fn check(&mut self, response: &Response<Body>) -> std::result::Result<u64, Failure> {
        let status = response.status();
        let header = |name: &str| headers::text(response, name);
        // Do not use a `Last-Modified` of the current second as a version: the file may change
        // again within that second.
        let date = header("Last-Modified").filter(|date| Some(*date) != header("Date"));
        let version = header("ETag")
            .filter(|tag| tag.starts_with('"'))
            .or(date)
            .map(str::to_owned);
        let is_same = version.is_some() && version == self.answer.version;
        let is_missing = matches!(status, StatusCode::NOT_FOUND | StatusCode::GONE);
        self.missing = is_missing.then_some(status);
        self.pause = headers::retry_after(response).unwrap_or_default();
        if status.is_success() {
            self.coding = headers::coding(response, self.url).map_err(|name| {
                self.refused(&format!(
                    "the server sent the file compressed with {name}, which was not asked for"
                ))
            })?;
        }
        let is_plain = self.coding.is_none();
        match status {
            StatusCode::OK if self.done == 0 => {
                if let Some(size) = response.body().content_length().filter(|_| is_plain) {
                    self.out.expect(size);
                }
                self.answer.version = version;
                Ok(0)
            }
            StatusCode::NOT_MODIFIED if self.done == 0 && self.known.is_some() => {
                self.answer.is_unchanged = true;
                Ok(0)
            }
            StatusCode::PARTIAL_CONTENT if self.done > 0 && is_plain => self.check_rest(&header),
            StatusCode::OK if is_same => Ok(self.done),
            // Without a version, the repeated bytes are compared with those received before.
            StatusCode::OK if self.answer.version.is_none() => {
                self.sums[1] = Sha256::new();
                Ok(self.done)
            }
            StatusCode::OK | StatusCode::RANGE_NOT_SATISFIABLE if self.done > 0 => {
                Err(self.has_changed())
            }
            _ => Err(Failure {
                text: format!("HTTP request to {} failed with status {status}", self.url),
                is_temporary: reason::is_busy(status),
            }),
        }
    }

    /// Checks that a partial response continues the same file at the right offset.
    fn check_rest<'a>(
        &self,
        header: &dyn Fn(&str) -> Option<&'a str>,
    ) -> std::result::Result<u64, Failure> {
        let start = format!("bytes {}-", self.done);
        if !header("Content-Range").is_some_and(|range| range.starts_with(&start)) {
            return Err(self.refused("the server resumed the download at the wrong offset"));
        }
        let known = self.answer.version.as_deref().unwrap_or_default();
        match header(name_of(known)) {
            Some(version) if version != known => Err(self.has_changed()),
            _ => Ok(0),
        }
    }

    fn pass(&mut self, body: &mut dyn Read, mut skipped: u64) -> std::result::Result<(), Failure> {
        let mut buffer = vec![0; 64 << 10];
        loop {
            let count = match body.read(&mut buffer) {
                // The file is now shorter than the part that was already received.
                Ok(0) if skipped > 0 => return Err(self.has_changed()),
                Ok(0) => return Ok(()),
                Ok(count) => count,
                Err(error) => return Err(self.failure(&error.into())),
            };
            let known = usize::try_from(skipped).unwrap_or(usize::MAX).min(count);
            skipped -= known as u64;
            let (again, new) = buffer[..count].split_at(known);
            if self.answer.version.is_none() {
                self.sums[1].update(again);
                let is_complete = known > 0 && skipped == 0;
                if is_complete && self.sums[0].clone().finalize() != self.sums[1].clone().finalize()
                {
                    return Err(self.has_changed());
                }
                self.sums[0].update(new);
            }
            // The write fails if the reader has closed the pipe, after its own error or an
            // interrupt.
            self.out.write_all(new).map_err(|error| Failure {
                text: format!("download of {}: {error}", self.url),
                is_temporary: false,
            })?;
            self.done += new.len() as u64;
        }
    }

    fn has_changed(&self) -> Failure {
        Failure {
            text: format!("{} changed while it was downloaded; try again", self.url),
            is_temporary: false,
        }
    }

    /// Describes an error of the connection.
    fn failure(&self, error: &ureq::Error) -> Failure {
        Failure {
            is_temporary: reason::is_temporary(error),
            ..self.refused(&reason::of(error))
        }
    }
}

/// The target of a redirect response.
fn location(response: &Response<Body>) -> Option<String> {
    let status = response.status();
    let is_redirect = status.is_redirection() && status != StatusCode::NOT_MODIFIED;
    let location = response.headers().get("Location").filter(|_| is_redirect);
    location.map(|location| url::encoded(location.as_bytes()))
}

/// The header that a version came from.
fn name_of(version: &str) -> &'static str {
    if version.starts_with('"') {
        "ETag"
    } else {
        "Last-Modified"
    }
}

#[cfg(test)]
mod tests {
    use std::io::Read;
    use std::net::TcpListener;

    use super::*;
    use crate::support::waiting::{FOREVER, in_time};

    #[test]
    fn a_silent_server_is_given_up_in_time() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = format!("http://{}/x", listener.local_addr().unwrap());
        let limits = Limits {
            connect: FOREVER,
            answer: Duration::from_millis(100),
            retry: Duration::from_millis(150),
        };
        let error = in_time(move || {
            let url = Url::parse(&address).unwrap().unwrap();
            let (mut data, download) = start(url, None, limits).unwrap();
            assert_eq!(data.read(&mut [0]).unwrap(), 0);
            download.finish().unwrap_err().to_string()
        });
        assert!(error.contains("timed out waiting"), "{error}");
    }
}
