//! The requests `profile`, `set_picture` and `picture`.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use chat_protocol::fact::Change;
use chat_protocol::limits::{FULL_NAME_CHARS_MAX, STATUS_CHARS_MAX};
use chat_protocol::text::parse_line;
use chat_protocol::{Refusal, answer, request};

use super::notices::persons;
use crate::handler::{RequestContext, decide_own_settings};

/// Every node keeps all pictures in memory, with the other facts.
const PICTURE_BYTES_MAX: usize = 8 * 1024;

const JPEG_START: [u8; 3] = [0xff, 0xd8, 0xff];

pub(super) async fn profile(
    context: &RequestContext,
    request::Profile {
        full_name,
        status,
        status_until,
    }: request::Profile,
) -> Result<answer::Directory, Refusal> {
    if status_until.is_some_and(|until| status.is_none() || until <= context.shared.now()) {
        return Err(Refusal::field(
            "status_until",
            "needs a status, and a time in the future",
        ));
    }
    let shared = &context.shared;
    let uid = &context.user.uid;
    let stored = shared.accounts.read(|accounts| accounts.settings(uid));
    let full_name =
        full_name.map(|text| parse_line(&text, "full_name", "full name", FULL_NAME_CHARS_MAX));
    let status = status.map(|text| parse_line(&text, "status", "status", STATUS_CHARS_MAX));
    let full_name = full_name
        .transpose()?
        .filter(|new| *new != shared.accounts.read(|accounts| accounts.full_name(uid)));
    let status = status
        .transpose()?
        .filter(|new| *new != stored.status || status_until != stored.status_until);
    if full_name.is_some() || status.is_some() {
        shared.access().check_not_muted(uid, None)?;
        let change = Change::Profile {
            uid: uid.clone(),
            full_name,
            status,
            status_until,
        };
        decide_own_settings(context, change, "a full name and a status").await?;
    }
    Ok(answer::Directory {
        people: persons(shared, [uid]),
        apps: Vec::new(),
        next: None,
        partial: None,
    })
}

/// The node decodes no picture: clients do, as they do with any file.
pub(super) async fn set_picture(
    context: &RequestContext,
    request::SetPicture { data }: request::SetPicture,
) -> Result<answer::Directory, Refusal> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let is_jpeg =
        |bytes: Vec<u8>| bytes.starts_with(&JPEG_START) && bytes.len() <= PICTURE_BYTES_MAX;
    if data
        .as_ref()
        .is_some_and(|data| !STANDARD.decode(data).is_ok_and(is_jpeg))
    {
        return Err(Refusal::field(
            "data",
            "must be a JPEG of 8 KiB at most, in base64",
        ));
    }
    let stored = shared
        .accounts
        .read(|accounts| accounts.settings(uid).picture);
    if data.as_deref() != stored.as_ref().map(|(_, data)| &**data) {
        shared.access().check_not_muted(uid, None)?;
        decide_own_settings(
            context,
            Change::Picture {
                uid: uid.clone(),
                data,
            },
            "a profile picture",
        )
        .await?;
    }
    Ok(answer::Directory {
        people: persons(shared, [uid]),
        apps: Vec::new(),
        next: None,
        partial: None,
    })
}

pub(super) async fn picture(
    context: &RequestContext,
    request::Picture { user }: request::Picture,
) -> Result<answer::Picture, Refusal> {
    let (uid, _) = context.find_known_user(&user)?;
    let picture = context.shared.accounts.read(|accounts| {
        accounts
            .settings(&uid)
            .picture
            .filter(|_| !accounts.is_removed(&uid))
    });
    Ok(answer::Picture {
        uid,
        data: picture.map(|(_, data)| data.to_string()),
    })
}
