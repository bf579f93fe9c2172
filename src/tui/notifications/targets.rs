//! Adds, tests and removes the addresses to which the nodes send notifications.

use std::collections::HashMap;

use chat_protocol::notify::{NotifySettings, TargetInfo, TargetKind, TargetText};
use chat_protocol::request;

use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::model::state::asking::Keepable;
use crate::people::notify;
use crate::text::sanitize::sanitize_text;

pub fn add_ntfy(state: &mut State, url: &str, token: Option<&str>) -> Outcome {
    let change = request::NotifyTarget {
        kind: Some(TargetKind::Ntfy),
        url: Some(url.to_owned()),
        token: token.map(str::to_owned),
        ..request::NotifyTarget::default()
    };
    ask(state, change, added)
}

pub fn add_mail(state: &mut State, address: &str) -> Outcome {
    let change = request::NotifyTarget {
        kind: Some(TargetKind::Mail),
        to: Some(address.to_owned()),
        ..request::NotifyTarget::default()
    };
    ask(state, change, added)
}

/// Confirms the newest mail address that waits for its code.
pub fn confirm(state: &mut State, code: &str) -> Outcome {
    let waiting = state
        .notifications
        .targets
        .iter()
        .rfind(|target| target.unconfirmed);
    let target = waiting.ok_or("no address waits for a code; /notify mail ADDRESS sends one")?;
    let change = request::NotifyTarget {
        code: Some(code.to_owned()),
        ..change_of(target)
    };
    ask(state, change, added)
}

pub fn set_only_urgent(state: &mut State, number: &str, on: bool) -> Outcome {
    let change = request::NotifyTarget {
        only_urgent: Some(on),
        ..change_of(numbered(state, number)?)
    };
    ask(state, change, move |settings| {
        let target = settings
            .targets
            .iter()
            .find(|target| Some(&target.id) == settings.target.as_ref())?;
        Some(if target.only_urgent {
            format!("{} gets only pages", title(target))
        } else {
            format!("{} gets all your notifications", title(target))
        })
    })
}

pub fn set_text(state: &mut State, number: &str, text: TargetText) -> Outcome {
    let change = request::NotifyTarget {
        text: Some(text),
        ..change_of(numbered(state, number)?)
    };
    ask(state, change, |answer| {
        changed(answer).map(|target| format!("{} {}", title(target), what_it_gets(target)))
    })
}

pub fn remove(state: &mut State, number: &str) -> Outcome {
    let target = numbered(state, number)?;
    let change = request::NotifyTarget {
        on: Some(false),
        ..change_of(target)
    };
    let done = format!("removed {}", title(target));
    ask(state, change, |_| Some(done))
}

pub fn test(state: &mut State) -> Outcome {
    if state
        .notifications
        .targets
        .iter()
        .all(|target| target.unconfirmed)
    {
        return Err("there is nothing to test yet; /notify shows how to add a phone".to_owned());
    }
    let titles = state.notifications.targets.iter();
    // A test removes an address that is gone, so the answer may lack its title.
    let titles: HashMap<String, String> = titles
        .zip(1..)
        .map(|(target, number)| (target.id.clone(), format!("{number}. {}", title(target))))
        .collect();
    let change = request::NotifyTarget {
        test: Some(true),
        ..request::NotifyTarget::default()
    };
    ask(state, change, move |answer| {
        let lines = answer.tests.iter().flatten().map(|test| {
            let title = titles.get(&test.id).map_or("a new device", String::as_str);
            let result = if test.ok { "sent" } else { "failed" };
            let next = if test.has_button == Some(true) {
                "; choose Acknowledge there to confirm it"
            } else {
                ""
            };
            format!("{title}: {result} ({}){next}", test.answer)
        });
        Some(Vec::from_iter(lines).join("\n"))
    })?;
    state.show_flash("sending a test …");
    Ok(())
}

fn added(answer: &NotifySettings) -> Option<String> {
    Some(match changed(answer)? {
        target if target.unconfirmed => format!(
            "a code is on its way to {}; type /notify code CODE",
            target.name
        ),
        target => format!("added {}; /notify test sends a test", title(target)),
    })
}

fn changed(answer: &NotifySettings) -> Option<&TargetInfo> {
    let mut targets = answer.targets.iter();
    targets.find(|target| Some(&target.id) == answer.target.as_ref())
}

/// Returns a line for each target, and one that says how to add another.
pub fn lines(state: &State) -> Vec<String> {
    let targets = state.notifications.targets.iter().enumerate();
    let mut lines: Vec<String> = targets
        .map(|(at, target)| {
            let detail = match &target.problem {
                _ if target.unconfirmed => "waits for its code (/notify code CODE)".to_owned(),
                Some(problem) => format!("has failed: {problem}"),
                None => what_it_gets(target).to_owned(),
            };
            let only = if target.only_urgent {
                "; only pages"
            } else {
                ""
            };
            let confirmed = match target.confirmed_at {
                _ if target.unconfirmed => String::new(),
                Some(time) => format!("; confirmed {}", state.format_time(time, "%Y-%m-%d")),
                None => "; never confirmed".to_owned(),
            };
            format!("{}. {} {detail}{only}{confirmed}", at + 1, title(target))
        })
        .collect();
    if !lines.is_empty() {
        lines.push("/notify test tries them, /notify off NUMBER removes one".to_owned());
    }
    let ways = state.notifications.kinds.iter().map(|kind| match kind {
        TargetKind::Web => "the web app in its browser",
        TargetKind::Ntfy => "/notify ntfy URL",
        TargetKind::Mail => "/notify mail ADDRESS",
    });
    let ways = ways.collect::<Vec<_>>().join(", ");
    if ways.is_empty() {
        lines.push("this node sends no notifications to phones".to_owned());
    } else if state.me.as_ref().is_some_and(|me| me.member) {
        lines.push(format!("to reach your phone: {ways}"));
    } else {
        lines.push("to reach your phone, you need an account: /password".to_owned());
    }
    lines
}

/// Sends the change, and shows the text that `describe` makes of the answer.
fn ask(
    state: &mut State,
    change: request::NotifyTarget,
    describe: impl FnOnce(&NotifySettings) -> Option<String> + Keepable,
) -> Outcome {
    state.ask_node(change).then(|state, settings| {
        if let Some(text) = describe(&settings) {
            let room = state.room().map(|room| room.name.clone());
            state.flash = None;
            state.add_note(&room.unwrap_or_default(), sanitize_text(&text, true));
        }
        notify::apply_settings(state, settings)
    })
}

fn numbered<'a>(state: &'a State, number: &str) -> Result<&'a TargetInfo, &'static str> {
    let at = number
        .parse::<usize>()
        .ok()
        .and_then(|number| number.checked_sub(1));
    let target = at.and_then(|at| state.notifications.targets.get(at));
    target.ok_or("which one? /notify lists them with their numbers")
}

fn change_of(target: &TargetInfo) -> request::NotifyTarget {
    request::NotifyTarget {
        id: Some(target.id.clone()),
        ..request::NotifyTarget::default()
    }
}

fn title(target: &TargetInfo) -> String {
    let kind = match target.kind {
        TargetKind::Web => "browser",
        TargetKind::Ntfy => "ntfy",
        TargetKind::Mail => "e-mail",
    };
    format!("{kind} ({})", target.name)
}

fn what_it_gets(target: &TargetInfo) -> &'static str {
    match target.text {
        TargetText::All => "gets the text of all messages",
        TargetText::Open => "gets the text of messages in public rooms only",
        TargetText::None => "gets no text of messages",
    }
}
