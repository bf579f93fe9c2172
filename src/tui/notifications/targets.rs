//! Adds, tests and removes the addresses to which the nodes send notifications.

use chat_protocol::notify::{NotifySettings, TargetChange, TargetInfo, TargetKind, TargetText};
use chat_protocol::requests::ExtensionRequest;

use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::model::state::purposes::{Asked, TargetStep};
use crate::text::sanitize::sanitize_text;

pub fn add_ntfy(state: &mut State, url: &str, token: Option<&str>) -> Outcome {
    let change = TargetChange {
        kind: Some(TargetKind::Ntfy),
        url: Some(url.to_owned()),
        token: token.map(str::to_owned),
        ..TargetChange::default()
    };
    ask(state, TargetStep::Add, change)
}

pub fn add_mail(state: &mut State, address: &str) -> Outcome {
    let change = TargetChange {
        kind: Some(TargetKind::Mail),
        to: Some(address.to_owned()),
        ..TargetChange::default()
    };
    ask(state, TargetStep::Add, change)
}

/// Confirms the newest mail address that waits for its code.
pub fn confirm(state: &mut State, code: &str) -> Outcome {
    let waiting = state
        .notifications
        .targets
        .iter()
        .rfind(|target| target.unconfirmed);
    let target = waiting.ok_or("no address waits for a code; /notify mail ADDRESS sends one")?;
    let change = TargetChange {
        code: Some(code.to_owned()),
        ..change_of(target)
    };
    ask(state, TargetStep::Add, change)
}

pub fn set_text(state: &mut State, number: &str, text: TargetText) -> Outcome {
    let change = TargetChange {
        text: Some(text),
        ..change_of(numbered(state, number)?)
    };
    ask(state, TargetStep::SetText, change)
}

pub fn remove(state: &mut State, number: &str) -> Outcome {
    let target = numbered(state, number)?;
    let change = TargetChange {
        on: Some(false),
        ..change_of(target)
    };
    ask(state, TargetStep::Remove(title(target)), change)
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
    let titles = titles
        .zip(1..)
        .map(|(target, number)| (target.id.clone(), format!("{number}. {}", title(target))))
        .collect();
    let change = TargetChange {
        test: Some(true),
        ..TargetChange::default()
    };
    let effects = ask(state, TargetStep::Test(titles), change)?;
    state.show_flash("sending a test …");
    Ok(effects)
}

/// Says what the node has done.
pub fn answered(state: &mut State, step: TargetStep, answer: &NotifySettings) {
    let mut targets = answer.targets.iter();
    let target = targets.find(|target| Some(&target.id) == answer.target.as_ref());
    let text = match (step, target) {
        (TargetStep::Add, Some(target)) if target.unconfirmed => {
            format!(
                "a code is on its way to {}; type /notify code CODE",
                target.name
            )
        }
        (TargetStep::Add, Some(target)) => {
            format!("added {}; /notify test sends a test", title(target))
        }
        (TargetStep::SetText, Some(target)) => {
            format!("{} {}", title(target), what_it_gets(target))
        }
        (TargetStep::Add | TargetStep::SetText, None) => return,
        (TargetStep::Remove(title), _) => format!("removed {title}"),
        (TargetStep::Test(titles), _) => {
            let lines = answer.tests.iter().flatten().map(|test| {
                let title = titles.get(&test.id).map_or("a new target", String::as_str);
                let result = if test.ok { "sent" } else { "failed" };
                format!("{title}: {result} ({})", test.answer)
            });
            lines.collect::<Vec<_>>().join("\n")
        }
    };
    let room = state
        .room()
        .map(|room| room.name.clone())
        .unwrap_or_default();
    state.flash = None;
    state.add_note(&room, sanitize_text(&text, true));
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
            format!("{}. {} {detail}", at + 1, title(target))
        })
        .collect();
    if !lines.is_empty() {
        lines.push("/notify test tries them, /notify off NUMBER removes one".to_owned());
    }
    let ways = state.notifications.kinds.iter().map(|kind| match kind {
        TargetKind::Web => "the page in its browser",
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

fn ask(state: &mut State, step: TargetStep, change: TargetChange) -> Outcome {
    state.request(Asked::Target(step), ExtensionRequest::notify_target(change))
}

fn numbered<'a>(state: &'a State, number: &str) -> Result<&'a TargetInfo, &'static str> {
    let at = number
        .parse::<usize>()
        .ok()
        .and_then(|number| number.checked_sub(1));
    let target = at.and_then(|at| state.notifications.targets.get(at));
    target.ok_or("which one? /notify lists them with their numbers")
}

fn change_of(target: &TargetInfo) -> TargetChange {
    TargetChange {
        id: Some(target.id.clone()),
        ..TargetChange::default()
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
        TargetText::Open => "gets the text of messages in open rooms only",
        TargetText::None => "gets no text of messages",
    }
}
