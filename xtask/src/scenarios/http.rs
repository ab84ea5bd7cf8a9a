//! The HTTP server of a scenario: fixed answers and a log of requests.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use super::format::{Map, Route};
use super::prestate::{base64, body};
use super::running::LIMIT;
use super::text::Tokens;

/// A running server; it stops when dropped.
pub struct Server {
    pub port: u16,
    hits: Arc<Mutex<Vec<String>>>,
    routes: Arc<Mutex<Map<Route>>>,
    answered: Arc<Mutex<Vec<Answered>>>,
    stop: Arc<AtomicBool>,
}

/// A request that was answered.
#[derive(Clone, Debug)]
pub struct Answered {
    pub method: String,
    pub path: String,
    pub status: u16,
    /// The names of its headers, in lower case.
    pub headers: Vec<String>,
}

impl Server {
    /// Serves a table of paths on a free port of the loopback address.
    pub fn start(routes: Map<Route>, mut tokens: Tokens) -> std::io::Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0")?;
        let port = listener.local_addr()?.port();
        let hits = Arc::new(Mutex::new(Vec::new()));
        let stop = Arc::new(AtomicBool::new(false));
        let (shared, ended) = (hits.clone(), stop.clone());
        tokens.0.push(("@PORT@".to_owned(), port.to_string()));
        let routes = Arc::new(Mutex::new(routes));
        let answered = Arc::new(Mutex::new(Vec::new()));
        let (table, log) = (routes.clone(), answered.clone());
        std::thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                if ended.load(Ordering::Relaxed) {
                    break;
                }
                let (routes, tokens) = (locked(&table).clone(), tokens.clone());
                let (log, hits) = (log.clone(), shared.clone());
                std::thread::spawn(move || drop(answer(stream, &routes, &tokens, &hits, &log)));
            }
        });
        Ok(Self {
            port,
            hits,
            routes,
            answered,
            stop,
        })
    }

    /// Changes what is served under some paths.
    pub fn set(&self, routes: Map<Route>) {
        locked(&self.routes).extend(routes);
    }

    /// The requests that were answered so far.
    pub fn answered(&self) -> Vec<Answered> {
        locked(&self.answered).clone()
    }

    /// The requests so far.
    pub fn hits(&self) -> Vec<String> {
        locked(&self.hits).clone()
    }
}

fn locked<T>(value: &Mutex<T>) -> MutexGuard<'_, T> {
    value
        .lock()
        .unwrap_or_else(std::sync::PoisonError::into_inner)
}

impl Drop for Server {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Relaxed);
        // Wakes the thread that waits for connections.
        let _ = TcpStream::connect(("127.0.0.1", self.port));
    }
}

fn answer(
    stream: TcpStream,
    routes: &Map<Route>,
    tokens: &Tokens,
    hits: &Mutex<Vec<String>>,
    log: &Mutex<Vec<Answered>>,
) -> std::io::Result<()> {
    stream.set_read_timeout(Some(LIMIT))?;
    let mut reader = BufReader::new(stream.try_clone()?);
    let mut line = String::new();
    reader.by_ref().take(65536).read_line(&mut line)?;
    let mut words = line.split_whitespace();
    let (method, path) = (
        words.next().unwrap_or_default().to_owned(),
        words.next().unwrap_or_default().to_owned(),
    );
    let mut headers = Vec::new();
    loop {
        let mut line = String::new();
        reader.by_ref().take(65536).read_line(&mut line)?;
        match line.trim_end().split_once(':') {
            Some((name, value)) => {
                headers.push((name.to_ascii_lowercase(), value.trim().to_owned()))
            }
            None => break,
        }
    }
    let header = |name: &str| {
        headers
            .iter()
            .find(|(known, _)| *known == name.to_ascii_lowercase())
            .map_or("", |(_, value)| value.as_str())
    };
    let who = header("authorization")
        .strip_prefix("Basic ")
        .map_or_else(String::new, |code| {
            String::from_utf8_lossy(&base64(code)).into_owned()
        });
    let without_query = path.split('?').next().unwrap_or_default();
    let mut route = routes.get(&path).or_else(|| routes.get(without_query));
    let mut hit = format!("{method} {path}");
    if !who.is_empty() {
        hit += &format!(" auth={who}");
    }
    if !header("range").is_empty() {
        hit += &format!(" range={}", header("range"));
    }
    for name in route.into_iter().flat_map(|route| &route.log_headers) {
        if !header(name).is_empty() {
            hit += &format!(" {name}={}", header(name));
        }
    }
    let nth = {
        let mut hits = locked(hits);
        hits.push(hit);
        let same = |hit: &&String| hit.split_whitespace().nth(1) == Some(path.as_str());
        hits.iter().filter(same).count()
    };
    if let Some(answers) = route.map(|route| &route.seq).filter(|seq| !seq.is_empty()) {
        route = answers.get(nth.min(answers.len()).saturating_sub(1));
    }
    let reply = |status: u16, data: &[u8], more: &[(String, String)], cut| {
        locked(log).push(Answered {
            method: method.clone(),
            path: without_query.to_owned(),
            status,
            headers: headers.iter().map(|(name, _)| name.clone()).collect(),
        });
        reply(stream, &method, status, data, more, cut)
    };
    let Some(route) = route else {
        return reply(404, b"no such path\n", &[], None);
    };
    std::thread::sleep(Duration::from_millis(route.delay_ms));
    if route
        .require_auth
        .as_ref()
        .is_some_and(|wanted| *wanted != who)
    {
        let ask = [(
            "WWW-Authenticate".to_owned(),
            "Basic realm=\"x\"".to_owned(),
        )];
        return reply(401, b"auth\n", &ask, None);
    }
    if route
        .require_headers
        .iter()
        .any(|(name, wanted)| header(name) != wanted)
    {
        return reply(403, b"header\n", &[], None);
    }
    let more = route.headers.iter();
    let mut more: Vec<_> = more
        .map(|(name, value)| (name.clone(), tokens.fill(value)))
        .collect();
    let versions = [
        ("ETag", "if-none-match", &route.etag),
        ("Last-Modified", "if-modified-since", &route.last_modified),
    ];
    for (name, question, version) in versions {
        if let Some(version) = version {
            if header(question) == version {
                return reply(304, b"", &[], None);
            }
            more.push((name.to_owned(), version.clone()));
        }
    }
    let data = body(&route.body.0, tokens);
    reply(route.status.unwrap_or(200), &data, &more, route.cut_at)
}

fn reply(
    mut stream: TcpStream,
    method: &str,
    status: u16,
    data: &[u8],
    headers: &[(String, String)],
    cut: Option<usize>,
) -> std::io::Result<()> {
    let mut head = format!(
        "HTTP/1.1 {status} answer\r\nContent-Length: {}\r\nConnection: close\r\n",
        data.len()
    );
    for (name, value) in headers {
        head += &format!("{name}: {value}\r\n");
    }
    head += "\r\n";
    stream.write_all(head.as_bytes())?;
    if method != "HEAD" {
        stream.write_all(&data[..cut.unwrap_or(data.len()).min(data.len())])?;
    }
    stream.flush()
}
