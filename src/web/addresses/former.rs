//! `--former-url`: sends people on to the public address. Webhooks, scripts and open browser tabs get their answers as before,
//! because few of them follow a redirect. This code does no I/O.

use axum::http::{HeaderMap, Method, Request, header};
use chat_protocol::public_url::PublicUrl;

use crate::assets::is_index;

#[derive(Debug)]
pub struct FormerAddresses(pub(super) Vec<PublicUrl>);

impl FormerAddresses {
    /// Returns the former address whose host and port a request names.
    pub fn asked_at(&self, headers: &HeaderMap) -> Option<&PublicUrl> {
        let host = headers.get(header::HOST)?.to_str().ok()?;
        self.0.iter().find(|former| {
            let origin = former.origin();
            let scheme = origin.split(':').next().unwrap_or_default();
            let asked = format!("{scheme}://{host}").parse::<PublicUrl>();
            asked.is_ok_and(|asked| asked.origin() == origin)
        })
    }

    /// Returns where to redirect a request, below the public address.
    pub fn redirect<B>(&self, request: &Request<B>) -> Option<String> {
        let former = self.asked_at(request.headers())?;
        let target = request.uri().path_and_query()?.as_str();
        let folder = former.to_string().split_off(former.origin().len());
        // The bridge has no routes below a path that the chat has left.
        if let Some(rest) = target.strip_prefix(&folder).filter(|_| folder != "/") {
            return Some(rest.to_owned());
        }
        let accepted = request.headers().get(header::ACCEPT);
        let accepted = accepted.and_then(|accepted| accepted.to_str().ok());
        let is_opened = is_index(request.uri().path())
            || accepted.is_some_and(|accepted| accepted.contains("text/html"));
        let reads = matches!(*request.method(), Method::GET | Method::HEAD);
        (is_opened && reads).then(|| target.trim_start_matches('/').to_owned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn redirect(method: &str, host: &str, target: &str, accept: &str) -> Option<String> {
        let former = ["https://old.example", "http://example.org:8080/chat/"];
        let former = FormerAddresses(former.map(|url| url.parse().unwrap()).into());
        let request = Request::builder().method(method).uri(target);
        let request = request.header("host", host).header("accept", accept);
        former.redirect(&request.body(()).unwrap())
    }

    #[test]
    fn what_a_person_opens_is_redirected_and_what_a_script_asks_is_not() {
        let at_old = |method, target, accept| redirect(method, "Old.Example:443", target, accept);
        assert_eq!(at_old("GET", "/?a=b", "*/*").unwrap(), "?a=b");
        assert_eq!(at_old("GET", "/files/a", "text/html").unwrap(), "files/a");
        assert_eq!(at_old("GET", "/files/a", "*/*"), None);
        assert_eq!(at_old("POST", "/hook/t", "text/html"), None);
    }

    #[test]
    fn another_host_or_port_is_no_former_address() {
        for host in ["new.example", "old.example:8443", "example.org", ""] {
            assert_eq!(redirect("GET", host, "/", "text/html"), None, "{host}");
        }
    }

    #[test]
    fn everything_below_a_former_path_is_redirected() {
        let to = redirect("POST", "example.org:8080", "/chat/hook/t", "*/*");
        assert_eq!(to.unwrap(), "hook/t");
    }
}
