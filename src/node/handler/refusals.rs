//! The refusals that many requests share.

use chat_protocol::{ErrorCode, Refusal};

pub(crate) fn not_secure() -> Refusal {
    Refusal::new(
        ErrorCode::Forbidden,
        "this connection is not encrypted, so others could read passwords, codes and tokens: use https. \
         On a private network, the operator can use tailscale serve, --tls-cert or --encrypted-network; a proxy needs --trusted-proxy",
    )
}

pub(crate) fn external_member_refusal() -> Refusal {
    let message = "an external member cannot do this: ask a team member";
    Refusal::new(ErrorCode::Forbidden, message)
}

pub(crate) fn forbidden(message: String) -> Refusal {
    Refusal::new(ErrorCode::Forbidden, message)
}

pub(crate) fn needs_session() -> Refusal {
    Refusal::new(
        ErrorCode::Forbidden,
        "only users themselves can do this, in a session",
    )
}
