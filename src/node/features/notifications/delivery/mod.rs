//! Makes one attempt to reach a target, and judges the service's answer.

pub(super) mod mail;
pub(super) mod ntfy;
pub(super) mod web_push;

use std::time::Duration;

use chat_common::outbound::{self, Answer, Destination, Proxy};
use chat_protocol::fact::targets::{PushKey, Target, TargetAddress};
use chat_protocol::notify::TargetKind;
use chat_protocol::{ErrorCode, Refusal, Ts};
use http::StatusCode;
use tokio::time::timeout;

use super::NotificationState;
use super::content::{Alert, Content};

/// The pause for a push service that throttles without saying how long, as Google asks for it.
const THROTTLED_PAUSE: Duration = Duration::from_secs(60);

/// Everything that one attempt needs.
pub struct Sending<'a> {
    pub target: &'a Target,
    pub content: &'a Content,
    /// The web app's address, if the target or a bridge has named one.
    pub web_url: Option<String>,
    /// The token of the Acknowledge button, for pages and tests.
    pub ack_token: Option<String>,
    /// The key that a Web Push target names.
    pub key: Option<PushKey>,
    /// The number on the app's icon, if it was counted.
    pub unread: Option<u32>,
    pub now: Ts,
}

#[derive(Debug)]
pub struct Failure {
    pub kind: FailureKind,
    /// The text that the user may see: a status, but nothing that a server has written.
    pub answer: String,
    /// For the log. It has no path, because the path of a target's URL is its secret.
    pub detail: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FailureKind {
    /// The subscription has ended.
    Gone,
    /// Another attempt may succeed, perhaps after the pause that the service asks for.
    Passing(Option<Duration>),
    /// The service does not accept this node's key or login.
    Unauthorized,
    /// The service does not accept this notification.
    Rejected,
}

impl Sending<'_> {
    /// Returns the address that a tap opens. The token is in its fragment, which a browser sends to no server.
    pub(super) fn link(&self, alert: &Alert) -> Option<String> {
        Some(alert.link(self.web_url.as_deref()?, self.ack_token.as_deref()))
    }
}

impl NotificationState {
    /// Checks a URL before it becomes a target. The error is the same for a name that does not exist and for one that
    /// leads to a private address, so that nobody learns the names of the node's network.
    pub async fn check_url(&self, url: &str) -> Result<(), Refusal> {
        let options = self.options();
        let destination = Destination::of_member(url, &options.allow)
            .map_err(|error| Refusal::field("url", error))?;
        let proxy = Proxy::from_environment(&destination);
        let proxy = proxy.map_err(|reason| Refusal::new(ErrorCode::Unavailable, reason))?;
        // Behind a proxy, the node itself may be unable to look up names.
        if proxy.is_some() && destination.allows_all() {
            return Ok(());
        }
        let found = timeout(self.waits().request, destination.resolve()).await;
        found.ok().and_then(Result::ok).map(drop).ok_or_else(|| {
            let message = "the URL must be https on port 443, and lead to a public address; \
                           the operator can allow others with --push-allow";
            Refusal::new(ErrorCode::Forbidden, message)
        })
    }

    /// Returns the host that gets the target's notifications.
    pub fn host_of(&self, target: &Target) -> String {
        let mail_server = || Some(self.options().mail.as_ref()?.server.host().to_owned());
        target
            .address
            .host()
            .or_else(mail_server)
            .unwrap_or_default()
    }

    /// Returns the service's answer, in the form for users.
    pub async fn send(&self, sending: &Sending<'_>) -> Result<String, Failure> {
        self.attempt(sending).await.map_err(|mut failure| {
            // A server may quote the request in its reason, which goes to the log.
            if let Some(token) = &sending.ack_token {
                failure.detail = before_secret(&failure.detail, token).to_owned();
            }
            failure
        })
    }

    async fn attempt(&self, sending: &Sending<'_>) -> Result<String, Failure> {
        let options = self.options();
        let address = &sending.target.address;
        if options.is_off {
            return Err(Failure::unsendable("notifications are turned off"));
        }
        if let (TargetAddress::Mail { to, .. }, Some(mail)) = (address, &options.mail) {
            return mail::send(mail, to, sending).await;
        }
        let destination = Destination::of_member(address.as_str(), &options.allow);
        let mut destination = destination.map_err(Failure::unsendable)?;
        let request = match address {
            TargetAddress::Ntfy { token, .. } => {
                ntfy::request(&mut destination, token.as_deref(), sending)
            }
            _ => web_push::request(&mut destination, sending, self),
        };
        let request = request.map_err(Failure::unsendable)?;
        within(self.waits().request, async {
            let answer = outbound::send(&destination, request).await;
            let answer = answer.map_err(Failure::unreachable)?;
            judge(answer, address.kind(), destination.url.path())
        })
        .await
    }
}

impl Failure {
    pub(super) fn unreachable(error: impl ToString) -> Failure {
        Failure {
            kind: FailureKind::Passing(None),
            answer: "cannot be reached".to_owned(),
            detail: error.to_string(),
        }
    }

    pub(super) fn unsendable(error: impl ToString) -> Failure {
        Failure {
            kind: FailureKind::Rejected,
            answer: "this node cannot send to it".to_owned(),
            detail: error.to_string(),
        }
    }
}

async fn within(
    limit: Duration,
    attempt: impl Future<Output = Result<String, Failure>>,
) -> Result<String, Failure> {
    timeout(limit, attempt).await.unwrap_or_else(|_| {
        Err(Failure {
            answer: format!("no answer within {} s", limit.as_secs_f32()),
            ..Failure::unreachable("")
        })
    })
}

fn judge(answer: Answer, target: TargetKind, path: &str) -> Result<String, Failure> {
    let status = answer.status;
    let shown = format!(
        "{} {}",
        status.as_u16(),
        status.canonical_reason().unwrap_or_default()
    );
    let shown = shown.trim_end().to_owned();
    let kind = match status {
        _ if status.is_success() => return Ok(shown),
        // Topics do not end, but a proxy may answer 404 while ntfy restarts.
        StatusCode::NOT_FOUND if target == TargetKind::Ntfy => FailureKind::Passing(None),
        StatusCode::NOT_FOUND | StatusCode::GONE => FailureKind::Gone,
        StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN => FailureKind::Unauthorized,
        // Microsoft throttles with 406. The limit of ntfy is for one address, so another node may succeed at once.
        StatusCode::TOO_MANY_REQUESTS | StatusCode::NOT_ACCEPTABLE if target == TargetKind::Web => {
            FailureKind::Passing(Some(answer.retry_after.unwrap_or(THROTTLED_PAUSE)))
        }
        StatusCode::TOO_MANY_REQUESTS | StatusCode::REQUEST_TIMEOUT => {
            FailureKind::Passing(answer.retry_after)
        }
        _ if status.is_server_error() => FailureKind::Passing(answer.retry_after),
        _ => FailureKind::Rejected,
    };
    // Some servers repeat the path in their answer.
    let secret = path
        .rsplit('/')
        .find(|part| !part.is_empty())
        .unwrap_or(path);
    Err(Failure {
        kind,
        answer: shown,
        detail: before_secret(&answer.reason, secret).to_owned(),
    })
}

/// Looks only for the secret's beginning, because the text may end within it.
fn before_secret<'a>(text: &'a str, secret: &str) -> &'a str {
    let beginning = secret.get(..8).unwrap_or(secret);
    text.split(beginning).next().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn judged(status: u16) -> Result<String, Failure> {
        let answer = Answer {
            status: StatusCode::from_u16(status).unwrap(),
            retry_after: None,
            reason: "cannot POST /send/s3cr3t-subscr".to_owned(),
        };
        judge(answer, TargetKind::Web, "/send/s3cr3t-subscription")
    }

    #[test]
    fn only_404_and_410_end_a_target_and_only_passing_failures_are_tried_again() {
        assert_eq!(judged(201).unwrap(), "201 Created");
        assert_eq!(judged(299).unwrap(), "299");
        for (statuses, kind) in [
            (&[404, 410][..], FailureKind::Gone),
            (&[401, 403], FailureKind::Unauthorized),
            (&[408, 500, 503, 507], FailureKind::Passing(None)),
            (&[406, 429], FailureKind::Passing(Some(THROTTLED_PAUSE))),
            (&[101, 307, 400, 413, 999], FailureKind::Rejected),
        ] {
            for status in statuses {
                assert_eq!(judged(*status).unwrap_err().kind, kind, "{status}");
            }
        }
    }

    #[test]
    fn the_reason_for_the_log_ends_before_the_secret_part_of_the_path() {
        assert_eq!(judged(400).unwrap_err().detail, "cannot POST /send/");
    }
}
