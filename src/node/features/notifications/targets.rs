//! The request `notify_target`, which adds, changes, tests and removes the addresses for a member's notifications.

use std::sync::Arc;
use std::time::Duration;

use chat_common::spawn::SpawnBoxed;
use chat_protocol::fact::targets::{Target, TargetAddress, TargetId};
use chat_protocol::fact::{Author, Change};
use chat_protocol::limits::{TARGET_URL_BYTES_MAX, TARGETS_MAX};
use chat_protocol::notify::{TargetKind, TargetText, TestResult};
use chat_protocol::public_url::PublicUrl;
use chat_protocol::{ErrorCode, Refusal, answer, request};
use futures_util::future::join_all;

use super::content::Content;
use super::delivery::mail::check_mail_address;
use super::delivery::web_push::check_subscription;
use super::requests::notify_answer;
use super::sending::{can_be_confirmed, send_to_target};
use crate::handler::{RequestContext, check_member, check_secure, decide_own_settings};

/// Maximum bytes of an ntfy token. Those of ntfy itself have 32.
const TOKEN_BYTES_MAX: usize = 256;

/// How long the answer waits for a code or a test to be sent.
const PERSON_WAIT: Duration = Duration::from_secs(15);

const WHAT: &str = "notification devices and addresses";

pub(super) async fn change(
    context: &RequestContext,
    change: request::NotifyTarget,
) -> Result<answer::Notify, Refusal> {
    let is_removal = change.on == Some(false);
    let is_test = change.test == Some(true);
    if !is_removal {
        check_member(context, WHAT)?;
        check_secure(context, WHAT)?;
    }
    let id = match (change.id.as_deref(), change.kind) {
        (Some(id), _) if is_removal => remove(context, id).await?,
        (None, _) if is_removal => return Err(Refusal::field("id", "is missing")),
        (Some(id), _) => Some(update(context, find(context, id)?, &change).await?),
        (None, Some(kind)) => Some(add(context, kind, &change).await?),
        (None, None) if is_test => None,
        (None, None) => return Err(Refusal::field("kind", "is missing")),
    };
    let tests = if is_test && !is_removal {
        Some(test(context, id.as_ref()).await?)
    } else {
        None
    };
    let mut answer = notify_answer(context).await;
    answer.target = id.map(String::from);
    answer.tests = tests;
    Ok(answer)
}

async fn add(
    context: &RequestContext,
    kind: TargetKind,
    change: &request::NotifyTarget,
) -> Result<TargetId, Refusal> {
    check_offered(context, kind)?;
    let shared = &context.shared;
    let sign_in = context.user.sign_in();
    let web_url = change
        .page
        .as_deref()
        .map(str::parse::<PublicUrl>)
        .transpose();
    let web_url = web_url.map_err(|error| Refusal::field("page", error))?;
    let mut address = checked_address(context, kind, change).await?;
    let alone = shared.exclusive_change.lock().await;
    let all = targets(context);
    let known = all
        .iter()
        .find(|(_, known)| known.address.as_str() == address.as_str());
    if change.code.is_some() {
        let known = known.ok_or_else(|| {
            Refusal::new(ErrorCode::BadFrame, "you have not added this mail address")
        })?;
        return update(context, known.clone(), change).await;
    }
    if known.is_none() && all.len() >= TARGETS_MAX {
        let message = format!(
            "you can have {TARGETS_MAX} notification devices and addresses at most; remove one first"
        );
        return Err(Refusal::new(ErrorCode::Forbidden, message));
    }
    let id = known.map_or_else(random_id, |(id, _)| Ok(id.clone()))?;
    let known = known.map(|(_, target)| &**target);
    if let Some(known) = known.filter(|_| kind == TargetKind::Mail) {
        address = known.address.clone();
    }
    let usual_text = match kind {
        TargetKind::Web => TargetText::All,
        TargetKind::Ntfy | TargetKind::Mail => TargetText::Open,
    };
    let target = Target {
        address,
        text: change
            .text
            .or(known.map(|known| known.text))
            .unwrap_or(usual_text),
        only_urgent: change
            .only_urgent
            .unwrap_or(known.is_some_and(|known| known.only_urgent)),
        page: web_url
            .map(|web_url| web_url.to_string())
            .or_else(|| known?.page.clone()),
        added: known.map_or(shared.now(), |known| known.added),
        signed_in_at: sign_in.at,
        password_at: sign_in.password_at,
        former_device: None,
    };
    let code = target.address.awaited_code().map(str::to_owned);
    if code.is_some() || known != Some(&target) {
        store(context, &id, target.clone(), code.is_some()).await?;
    }
    drop(alone);
    if let Some(code) = code {
        send_while_waiting(context, &id, target.into(), Content::Code(code))
            .await
            .map_err(|answer| {
                let message = format!("cannot send the mail with the code: {answer}");
                Refusal::new(ErrorCode::Unavailable, message)
            })?;
    }
    Ok(id)
}

/// Sends a code or a test, and returns the service's answer. A slow mail server goes on with it after the person's wait.
async fn send_while_waiting(
    context: &RequestContext,
    id: &TargetId,
    target: Arc<Target>,
    content: Content,
) -> Result<String, String> {
    let is_test = matches!(content, Content::Test);
    let shared = Arc::clone(&context.shared);
    let uid = context.user.uid.clone();
    let id = id.clone();
    let sending = context.shared.tasks.spawn_boxed(async move {
        let sending = send_to_target(&shared, &uid, (&id, &target), &content, None);
        let sent = shared.stop.run_until_cancelled(sending).await?;
        if sent.is_err() && matches!(content, Content::Code(_)) {
            let refund = Change::CodeNotMailed { uid: uid.clone() };
            // It has a daily limit too, beyond which the code counts.
            let _ = shared.decide(Author::Self_ { uid }, "", vec![refund]).await;
        }
        Some(sent.map_err(|failure| failure.answer))
    });
    match tokio::time::timeout(PERSON_WAIT, sending).await {
        Ok(sent) => sent
            .ok()
            .flatten()
            .unwrap_or_else(|| Err("the node is stopping".to_owned())),
        Err(_) if is_test => Err("the mail server has not answered yet".to_owned()),
        Err(_) => Ok("the mail server is slow, and the node is still sending".to_owned()),
    }
}

async fn checked_address(
    context: &RequestContext,
    kind: TargetKind,
    change: &request::NotifyTarget,
) -> Result<TargetAddress, Refusal> {
    let shared = &context.shared;
    let needed = |name: &str, value: &Option<String>| {
        value
            .clone()
            .ok_or_else(|| Refusal::field(name, "is missing"))
    };
    let address = match kind {
        TargetKind::Mail => {
            let to = check_mail_address(&needed("to", &change.to)?).map_err(|refusal| {
                Refusal::new(refusal.code, "enter a mail address such as ann@example.org")
            })?;
            let code = Some(format!("{:08}", random()? % 100_000_000));
            return Ok(TargetAddress::Mail { to, code });
        }
        TargetKind::Ntfy => TargetAddress::Ntfy {
            url: check_topic(needed("url", &change.url)?)?,
            token: change.token.clone().map(check_token).transpose()?,
        },
        TargetKind::Web => {
            let p256dh = needed("p256dh", &change.p256dh)?;
            let auth = needed("auth", &change.auth)?;
            let (p256dh, auth) = check_subscription(&p256dh, &auth)?;
            let key = change.key.clone().or(notify_answer(context).await.key);
            let key = needed("key", &key)?.trim_end_matches('=').to_owned();
            if shared
                .accounts
                .read(|accounts| accounts.push_keys().all(|known| known.public != key))
            {
                return Err(Refusal::field(
                    "key",
                    "is not this chat's: subscribe again with the key in `notify`",
                ));
            }
            let url = needed("url", &change.url)?;
            TargetAddress::Web {
                url,
                p256dh,
                auth,
                key,
            }
        }
    };
    if address.as_str().len() > TARGET_URL_BYTES_MAX {
        return Err(Refusal::field(
            "url",
            format!("has more than {TARGET_URL_BYTES_MAX} bytes"),
        ));
    }
    shared.notifications().check_url(address.as_str()).await?;
    Ok(address)
}

fn check_topic(url: String) -> Result<String, Refusal> {
    if url::Url::parse(&url).is_ok_and(|url| url.path() == "/") {
        Err(Refusal::new(
            ErrorCode::BadFrame,
            "the URL needs a topic, as in https://ntfy.example/TOPIC",
        ))
    } else {
        Ok(url)
    }
}

fn check_token(token: String) -> Result<String, Refusal> {
    let is_word = token.bytes().all(|byte| byte.is_ascii_graphic());
    if is_word && (1..=TOKEN_BYTES_MAX).contains(&token.len()) {
        Ok(token)
    } else {
        Err(Refusal::field(
            "token",
            format!("is one word of up to {TOKEN_BYTES_MAX} ASCII characters"),
        ))
    }
}

/// Applies `text` and `code`.
async fn update(
    context: &RequestContext,
    (id, known): (TargetId, Arc<Target>),
    change: &request::NotifyTarget,
) -> Result<TargetId, Refusal> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let mut target = Target::clone(&known);
    target.text = change.text.unwrap_or(target.text);
    target.only_urgent = change.only_urgent.unwrap_or(target.only_urgent);
    if let TargetAddress::Mail { code, .. } = &mut target.address
        && let Some(given) = &change.code
        && let Some(awaited) = code.take()
    {
        shared.notifications().count_try(uid)?;
        if given.trim() != awaited {
            return Err(Refusal::new(
                ErrorCode::BadFrame,
                "wrong code: enter the code from the mail",
            ));
        }
        shared.notifications().forget_try(uid);
        target.added = shared.now();
    }
    if target != *known {
        store(context, &id, target, false).await?;
    }
    Ok(id)
}

async fn remove(context: &RequestContext, id: &str) -> Result<Option<TargetId>, Refusal> {
    let Ok((id, _)) = find(context, id) else {
        return Ok(None);
    };
    let removal = Change::target_removed(context.user.uid.clone(), id.clone());
    decide_own_settings(context, removal, WHAT).await?;
    Ok(Some(id))
}

/// Tests one target, or all that do not wait for a code.
async fn test(
    context: &RequestContext,
    only: Option<&TargetId>,
) -> Result<Vec<TestResult>, Refusal> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let mut tested = targets(context);
    tested.retain(|(id, _)| only.is_none_or(|only| only == id));
    tested.retain(|(_, target)| target.address.awaited_code().is_none());
    if tested.is_empty() && only.is_some() {
        return Err(Refusal::new(
            ErrorCode::Forbidden,
            "enter the code from the mail first",
        ));
    }
    if !tested.is_empty() {
        shared.notifications().count_try(uid)?;
    }
    let results = tested.iter().map(|(id, target)| async move {
        let sent = match check_offered(context, target.address.kind()) {
            Ok(()) => send_while_waiting(context, id, Arc::clone(target), Content::Test).await,
            Err(refusal) => Err(refusal.message),
        };
        let ok = sent.is_ok();
        let (Ok(answer) | Err(answer)) = sent;
        TestResult {
            id: id.to_string(),
            ok,
            answer,
            has_button: (ok && can_be_confirmed(shared, target)).then_some(true),
        }
    });
    Ok(join_all(results.collect::<Vec<_>>()).await)
}

async fn store(
    context: &RequestContext,
    id: &TargetId,
    target: Target,
    mails_code: bool,
) -> Result<(), Refusal> {
    let change = Change::NotifyTarget {
        uid: context.user.uid.clone(),
        id: id.clone(),
        to: Some(Box::new(target)),
        mails_code,
    };
    decide_own_settings(context, change, WHAT).await
}

fn check_offered(context: &RequestContext, kind: TargetKind) -> Result<(), Refusal> {
    let options = context.shared.notifications().options();
    let message = if options.offers(kind) {
        return Ok(());
    } else if options.is_off {
        "the operator has turned notifications from this node off"
    } else {
        "this node sends no mail, because the operator has not set up a mail server"
    };
    Err(Refusal::new(ErrorCode::Forbidden, message))
}

fn targets(context: &RequestContext) -> Vec<(TargetId, Arc<Target>)> {
    let accounts = &context.shared.accounts;
    accounts.read(|accounts| accounts.targets(&context.user.uid))
}

fn find(context: &RequestContext, id: &str) -> Result<(TargetId, Arc<Target>), Refusal> {
    let found = targets(context)
        .into_iter()
        .find(|(known, _)| known.as_str() == id);
    found.ok_or_else(|| {
        Refusal::new(
            ErrorCode::BadFrame,
            "you have no such notification device or address",
        )
    })
}

fn random_id() -> Result<TargetId, Refusal> {
    TargetId::parse(&format!("{:016x}{:08x}", random()?, random()? as u32))
}

fn random() -> Result<u64, Refusal> {
    getrandom::u64()
        .map_err(|error| Refusal::new(ErrorCode::Internal, format!("no random numbers: {error}")))
}
