//! Uses one machine of the public address as a browser would: its certificate, a WebSocket and an upload.

use std::io::{self, ErrorKind};
use std::net::SocketAddr;
use std::time::Duration;

use bytes::Bytes;
use chat_client::bridge_stream;
use chat_client::files::{ByteStream, FileConnection, FilesError};
use chat_client::query::{self, Route};
use chat_node::features::files::FileSettings;
use chat_protocol::checkup::Checkup;
use chat_protocol::files::ByteSize;
use chat_protocol::public_url::PublicUrl;
use chat_protocol::time::DAY;
use chat_protocol::{Ts, counted};
use futures_util::{StreamExt, stream};
use http::{Request, StatusCode, header};
use http_body_util::{BodyExt, Limited};
use serde_json::Value;
use tokio::time::timeout;
use url::Url;

use super::report::{Finding, Topic};

/// How long a request may take.
const REQUEST_WAIT: Duration = Duration::from_secs(6);

/// A proxy may want a whole upload before it answers.
const UPLOAD_WAIT: Duration = Duration::from_secs(30);

/// Maximum bytes that are read of an answer.
const ANSWER_BYTES_MAX: usize = 256 * 1024;

/// A certificate that ends sooner is a warning, unless it still has a quarter of its lifetime: some last only days.
const CERTIFICATE_DAYS_MIN: u32 = 14;

const RENEW: &str = "with --https, see why renewing fails: journalctl -u chat-web\n\
                     with --tls-cert, replace the files, then: systemctl reload chat-web";

/// An answer's status, and its body if that is JSON, as all answers of a bridge are.
type Answer = (StatusCode, Option<Value>);

/// Checks that this chat's bridge answers at the machine `peer`.
pub(super) async fn check_health(
    web_url: &str,
    peer: SocketAddr,
    checkup: Option<&Checkup>,
) -> Result<(), Finding> {
    match ask(web_url, peer, Request::get("/health"), None).await {
        Ok(answer) => judge_health(web_url, answer, checkup),
        Err(error) => Err(explain_no_answer(web_url, peer, &error)),
    }
}

pub(super) async fn check(
    url: &PublicUrl,
    machine: &Route,
    checkup: Option<&Checkup>,
    now: Ts,
) -> Vec<Finding> {
    let web_url = url.to_string();
    let file_max = checkup.map_or(FileSettings::default().max, |checkup| checkup.file_max);
    let health = ask(&web_url, machine.peer, http::Request::get("/health"), None).await;
    let health = health.ok().and_then(|(_, body)| body).unwrap_or_default();
    let mut findings = vec![
        if health["has_encrypted_network"] == true && url.origin().starts_with("http:") {
            Finding::ok(
                Topic::Certificate,
                "none: only people in the --encrypted-network can sign in",
            )
        } else {
            check_certificate(url, machine.peer, now).await
        },
        check_websocket(&web_url, machine).await,
        check_upload(&web_url, machine.peer, file_max).await,
    ];
    findings.extend(health["untrusted_proxy"].as_str().map(|proxy| {
        let text = format!("{web_url} is behind a proxy that the bridge does not trust, so webhooks and apps are rejected");
        Finding::problem(Topic::Address, text, format!("start the bridge with --trusted-proxy {proxy}"))
    }));
    findings
}

async fn ask(
    web_url: &str,
    peer: SocketAddr,
    request: http::request::Builder,
    body: Option<ByteStream>,
) -> Result<Answer, FilesError> {
    let wait = body.as_ref().map_or(REQUEST_WAIT, |_| UPLOAD_WAIT);
    let asking = async {
        let request = request.body(()).map_err(io::Error::other)?;
        let connection = FileConnection::to_bridge(web_url, peer).await?;
        let (head, body) = connection.send(request, body).await?.into_parts();
        let body = Limited::new(body, ANSWER_BYTES_MAX).collect().await.ok();
        let json = body.and_then(|body| serde_json::from_slice(&body.to_bytes()).ok());
        Ok((head.status, json))
    };
    timeout(wait, asking).await.map_err(io::Error::from)?
}

fn explain_no_answer(web_url: &str, peer: SocketAddr, error: &FilesError) -> Finding {
    let url = Url::parse(web_url).ok();
    let host = url.as_ref().and_then(Url::host_str).unwrap_or_default();
    let ip = peer.ip();
    let port = peer.port();
    let reason = error.to_string();
    let text = format!("{web_url}: {error}");
    let is_refused = error.0.kind() == ErrorKind::ConnectionRefused;
    if reason.contains("certificate") || reason.contains("fatal alert") {
        let fix = format!("it must be valid for {host}, and come with its chain\n{RENEW}");
        return Finding::problem(Topic::Certificate, text, fix);
    }
    let mut fix = if is_refused {
        format!(
            "journalctl -u chat-web -n 20     # on that machine, says why its bridge has not started\n\
             ss -ltnp 'sport = {port}'     # the bridge or the proxy must listen on 0.0.0.0:{port}"
        )
    } else {
        format!(
            "systemctl status chat-web     # on that machine\n\
             open TCP port {port} in the firewall, such as: ufw allow {port}/tcp"
        )
    };
    if !ip.is_loopback() && url.as_ref().and_then(Url::domain).is_some() {
        fix += &format!(
            "\nif {ip} is not one of the chat's machines, remove it from the DNS records of {host}"
        );
    }
    Finding::problem(Topic::Address, text, fix)
}

fn judge_health(web_url: &str, answer: Answer, checkup: Option<&Checkup>) -> Result<(), Finding> {
    let status = answer.0;
    let body = answer.1.unwrap_or_default();
    let problem = |text: &str, fix: &str| {
        Err(Finding::problem(
            Topic::Address,
            format!("{web_url} {text}"),
            fix,
        ))
    };
    let Some(nodes) = body["nodes"].as_array() else {
        let is_bridge = body["type"] == "error";
        let fix = match status.as_u16() {
            403 if is_bridge => format!("start the bridge with --public-url {web_url}"),
            404 if is_bridge => {
                "start the bridge with the --base-path that the proxy passes on".to_owned()
            }
            502..=504 => {
                "the proxy must pass requests to the bridge's --listen: systemctl status chat-web"
                    .to_owned()
            }
            _ => "point the name, or the proxy's rule for this path, at the bridge".to_owned(),
        };
        return problem(&format!("answers {status}, and not as the chat does"), &fix);
    };
    let is_known = |node: &Value| {
        let mut known = checkup.iter().flat_map(|checkup| &checkup.stats.nodes);
        checkup.is_none() || known.any(|known| node["name"] == known.name.as_str())
    };
    if let Some(message) = body["message"].as_str() {
        let fix = "start the bridge with the nodes' --secret-file (packages: /etc/chat/secret)";
        Err(Finding::problem(
            Topic::Secret,
            format!("{web_url}: {message}"),
            fix,
        ))
    } else if status != StatusCode::OK {
        problem(
            "is a bridge that reaches no node",
            "start the bridge with --node and a node's --listen address",
        )
    } else if !nodes.iter().any(is_known) {
        problem(
            "leads to another chat",
            "point the name or the proxy at this chat's bridge",
        )
    } else {
        Ok(())
    }
}

async fn check_certificate(url: &PublicUrl, peer: SocketAddr, now: Ts) -> Finding {
    if url.origin().starts_with("http:") {
        let text = "none: over http, people on other machines cannot sign in with passwords";
        return if url.is_local() {
            Finding::ok(Topic::Certificate, "none is needed on this machine")
        } else {
            Finding::problem(
                Topic::Certificate,
                text,
                "start the bridge with --https HOST\n\
                 without a public name, use tailscale serve, --tls-cert or --encrypted-network: see PRIVATE-NETWORK.md",
            )
        };
    }
    let chain = timeout(
        REQUEST_WAIT,
        bridge_stream::certificates(&url.origin(), peer),
    )
    .await;
    let chain = chain.ok().and_then(Result::ok).unwrap_or_default();
    let parsed = chain
        .first()
        .and_then(|der| x509_parser::parse_x509_certificate(der).ok());
    let Some((_, certificate)) = parsed else {
        return Finding::problem(Topic::Certificate, "it cannot be read", RENEW);
    };
    let validity = certificate.validity();
    let [begin, end] = [validity.not_before, validity.not_after]
        .map(|time| Ts(time.timestamp().saturating_mul(1_000_000)));
    judge_certificate(Some(begin), end, now)
}

pub(super) fn judge_certificate(begin: Option<Ts>, end: Ts, now: Ts) -> Finding {
    let left = end.since(now);
    let is_fresh = begin.is_some_and(|begin| left > end.since(begin) / 4);
    let text = match left.as_secs() / DAY.as_secs() {
        0 => "ends within a day".to_owned(),
        days => format!("ends in {}", counted(days, "day")),
    };
    if left.is_zero() {
        Finding::problem(Topic::Certificate, "it has expired", RENEW)
    } else if is_fresh || left >= CERTIFICATE_DAYS_MIN * DAY {
        Finding::ok(Topic::Certificate, text)
    } else {
        Finding::warning(Topic::Certificate, text, RENEW)
    }
}

async fn check_websocket(web_url: &str, machine: &Route) -> Finding {
    let Err(error) = query::greeting_at(web_url, machine).await else {
        return Finding::ok(Topic::WebSocket, "it opens");
    };
    let fix = if matches!(error, query::QueryError::TooOld(_)) {
        "upgrade that machine: see \"Upgrade\" in OPERATING.md".to_owned()
    } else if error.to_string().contains("403") {
        format!("start the bridge with --public-url {web_url}")
    } else {
        "let the proxy pass the headers Upgrade and Connection; for nginx:\n\
                  proxy_http_version 1.1; proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection upgrade;"
            .to_owned()
    };
    let text =
        format!("it does not open, so browsers are slow and terminals cannot connect: {error}");
    Finding::problem(Topic::WebSocket, text, fix)
}

/// Begins an upload of the largest size. It has no token, so the chat refuses it and stores nothing, but a proxy with a
/// lower limit refuses it first. A proxy that counts only the bytes as they pass is not noticed.
async fn check_upload(web_url: &str, peer: SocketAddr, bytes: u64) -> Finding {
    static PIECE: [u8; 1 << 16] = [0; 1 << 16];
    if bytes == 0 {
        return Finding::ok(Topic::Uploads, "they are turned off");
    }
    let sizes = (0..bytes).step_by(PIECE.len());
    let sizes = sizes.map(move |sent| usize::try_from(bytes - sent).unwrap_or(usize::MAX));
    let pieces = sizes.map(|left| Ok(Bytes::from_static(&PIECE[..left.min(PIECE.len())])));
    let request = Request::put("/files/check").header(header::CONTENT_LENGTH, bytes);
    let size = ByteSize(bytes);
    let reason = match ask(web_url, peer, request, Some(stream::iter(pieces).boxed())).await {
        Ok((_, Some(body))) if body["type"] == "error" => {
            return Finding::ok(
                Topic::Uploads,
                format!("an upload of {size} reaches the chat"),
            );
        }
        Ok((status, _)) => format!("the proxy answers {status}"),
        Err(error) => error.to_string(),
    };
    let text = format!("an upload of {size} does not reach the chat: {reason}");
    let fix = format!(
        "raise the proxy's limit; for nginx: client_max_body_size {}m;",
        bytes.div_ceil(1 << 20)
    );
    Finding::problem(Topic::Uploads, text, fix)
}

#[cfg(test)]
mod tests {
    use super::super::report::Level;
    use super::*;

    #[test]
    fn a_certificate_is_a_warning_once_its_renewal_is_overdue() {
        let day = |day: u32| Ts(0) + day * DAY;
        for (lifetime, age, level) in [
            (90, 70, Level::Ok),
            (90, 80, Level::Warning),
            (6, 4, Level::Ok),
            (6, 5, Level::Warning),
            (90, 91, Level::Problem),
        ] {
            let finding = judge_certificate(Some(day(0)), day(lifetime), day(age));
            assert_eq!(finding.level, level, "day {age} of {lifetime}");
        }
    }
}
