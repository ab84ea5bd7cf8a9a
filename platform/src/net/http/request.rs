//! Single requests, for health checks.

use std::io::{Error as IoError, Result as IoResult};
use std::time::{Duration, Instant};

use base64ct::{Base64, Encoding};
use ccm_core::host::{HttpAnswer, HttpRequest};
use ccm_core::{Error, Result};
use ureq::http::{Method, Request, Response, StatusCode};
use ureq::{Agent, Body, Proxy};

use super::{Url, location, names, proxy, reason};
use crate::net::tls;
use crate::read_up_to;
use crate::reader::Reader;

/// The maximum number of bytes that are read of a response.
const LARGEST: u64 = 4 << 20;

/// Maximum number of redirects.
const REDIRECTS: usize = 10;

/// An HTTP request, kept so that it can be resent after a redirect.
struct Query {
    url: Url,
    method: Method,
    body: String,
    proxy: Option<Proxy>,
}

/// Prepares a request. The returned function sends it and waits for the answer.
///
/// # Errors
/// If the address or the method is wrong.
pub(crate) fn prepare(
    request: &HttpRequest<'_>,
) -> Result<impl FnOnce() -> IoResult<HttpAnswer> + Send + use<>> {
    let mut files = tls::Files::from_environment();
    files.unverified = request.insecure;
    if let Some(authorities) = request.authorities {
        files.authorities = Some(authorities.into());
    }
    if let Some((certificate, key)) = request.identity {
        files.identity = Some((certificate.into(), key.into()));
    }
    let agent = super::agent(super::LIMITS, &files, names::Reset::Ends);
    let url = Url::parse(request.address)?.ok_or_else(|| {
        let text = format!(
            "{} does not begin with http:// or https://",
            request.address
        );
        Error::invalid(text)
    })?;
    let mut url = url.with_headers(&request.headers);
    if let Some((user, password)) = request.login {
        let pair = Base64::encode_string(format!("{user}:{password}").as_bytes());
        url.authorization = Some(format!("Basic {pair}"));
    }
    let method = Method::from_bytes(request.method.as_bytes());
    let method = method.map_err(|error| Error::invalid(format!("{}: {error}", request.method)))?;
    let proxy = request.proxy.map(|address| proxy::parse("proxy", address));
    let query = Query {
        url,
        method,
        body: request.body.to_owned(),
        proxy: proxy.transpose()?,
    };
    let redirects = if request.follow { REDIRECTS } else { 0 };
    let timeout = request.timeout;
    Ok(move || read(query.answer(&agent, redirects, timeout)?))
}

impl Query {
    /// Sends the request and follows redirects. As for downloads, credentials are not forwarded to
    /// other hosts.
    fn answer(
        mut self,
        agent: &Agent,
        redirects: usize,
        time: Duration,
    ) -> IoResult<Response<Body>> {
        let start = Instant::now();
        for _ in 0..=redirects {
            let answer = self.send(agent, time.saturating_sub(start.elapsed()))?;
            match location(&answer).filter(|_| redirects > 0) {
                Some(location) => {
                    let next = self.url.redirected(&location).map_err(IoError::other)?;
                    self.url = next.ok_or_else(|| {
                        IoError::other("the server redirects to an address that is not supported")
                    })?;
                    self.redirect(answer.status());
                }
                None => return Ok(answer),
            }
        }
        Err(IoError::other("too many redirects"))
    }

    /// Adjusts the request for a redirect. 307 and 308 keep the method and body. Other statuses
    /// change any method except `HEAD` to `GET`.
    fn redirect(&mut self, status: StatusCode) {
        let is_same = matches!(
            status,
            StatusCode::TEMPORARY_REDIRECT | StatusCode::PERMANENT_REDIRECT
        );
        if !is_same && self.method != Method::HEAD {
            self.method = Method::GET;
            self.body.clear();
        }
    }

    fn send(&self, agent: &Agent, time: Duration) -> IoResult<Response<Body>> {
        let proxy = match &self.proxy {
            Some(proxy) => Some(proxy.clone()),
            None => proxy::from_environment(&self.url.uri()).map_err(IoError::other)?,
        };
        let mut head = Request::builder().method(&self.method).uri(self.url.uri());
        let cache = proxy::cache_header(proxy.as_ref(), &self.url);
        for (name, value) in cache.into_iter().chain(self.url.all_headers()) {
            head = head.header(name, value);
        }
        let sent = if self.body.is_empty() {
            let request = head.body(()).map_err(IoError::other)?;
            let request = agent.configure_request(request).proxy(proxy);
            agent.run(request.timeout_global(Some(time)).build())
        } else {
            let request = head.body(&*self.body).map_err(IoError::other)?;
            let request = agent.configure_request(request).proxy(proxy);
            agent.run(request.timeout_global(Some(time)).build())
        };
        sent.map_err(|error| IoError::other(reason::of(&error)))
    }
}

fn read(answer: Response<Body>) -> IoResult<HttpAnswer> {
    let headers = answer.headers().iter();
    let line = |(name, value): (&ureq::http::HeaderName, &ureq::http::HeaderValue)| {
        let mut line = [name.as_str().as_bytes(), b": ", value.as_bytes()].concat();
        names::capitalize(&mut line);
        String::from_utf8_lossy(&line).into_owned()
    };
    let mut headers: Vec<String> = headers.map(line).collect();
    headers.sort_unstable();
    let status = answer.status().as_u16();
    let mut body = Vec::new();
    let mut reader = Reader::new(answer.into_body().into_reader());
    read_up_to(LARGEST, &mut reader, &mut body)?;
    Ok(HttpAnswer {
        status,
        headers,
        body,
    })
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader, Read, Write};
    use std::net::TcpListener;
    use std::thread::JoinHandle;

    use super::*;
    use crate::support::waiting::{PATIENCE, in_time};

    /// Sends a request to a server that redirects it with this status. Returns the second request.
    fn redirected(status: u16) -> String {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = format!("http://{}/old", listener.local_addr().unwrap());
        let server: JoinHandle<IoResult<String>> = std::thread::spawn(move || {
            let mut requests = String::new();
            for answer in [
                format!("{status} Elsewhere\r\nLocation: /new"),
                "200 OK".to_owned(),
            ] {
                let mut stream = BufReader::new(listener.accept()?.0);
                requests.clear();
                while !requests.ends_with("\r\n\r\n") {
                    stream.read_line(&mut requests)?;
                }
                if requests.to_lowercase().contains("content-length: 4") {
                    let mut body = [0; 4];
                    stream.read_exact(&mut body)?;
                    requests += &String::from_utf8_lossy(&body);
                }
                let answer =
                    format!("HTTP/1.1 {answer}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
                stream.get_mut().write_all(answer.as_bytes())?;
            }
            Ok(requests)
        });
        assert_eq!(prepare(&post(&address)).unwrap()().unwrap().status, 200);
        server.join().unwrap().unwrap()
    }

    fn post(address: &str) -> HttpRequest<'_> {
        HttpRequest {
            method: "POST",
            address,
            headers: vec![("X-Token".to_owned(), "secret".to_owned())],
            login: None,
            body: "ping",
            follow: true,
            timeout: PATIENCE,
            proxy: None,
            insecure: false,
            authorities: None,
            identity: None,
        }
    }

    #[test]
    fn a_request_goes_to_its_own_proxy() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let proxy = format!("http://{}", listener.local_addr().unwrap());
        let server = TcpListener::bind("127.0.0.1:0").unwrap();
        let place = server.local_addr().unwrap().to_string();
        let address = format!("http://{place}/");
        let mut request = post(&address);
        request.proxy = Some(&proxy);
        std::thread::spawn(prepare(&request).unwrap());
        let (client, _) = in_time(move || listener.accept().unwrap());
        let mut lines = BufReader::new(client).lines();
        assert!(lines.next().unwrap().unwrap().contains(&place));
    }

    #[test]
    fn some_redirects_keep_the_method_and_the_body() {
        for status in [307, 308] {
            let request = redirected(status);
            assert!(request.starts_with("POST /new "), "{request}");
            assert!(request.ends_with("\r\n\r\nping"), "{request}");
        }
        for status in [301, 302, 303] {
            let request = redirected(status);
            assert!(request.starts_with("GET /new "), "{request}");
            assert!(request.ends_with("\r\n\r\n"), "{request}");
        }
    }
}
