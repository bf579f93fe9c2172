//! Keywords and ignored people. A member's are kept by the node. A guest's are kept by the device, as are those of
//! anybody on a connection that is not secure.

use std::collections::HashSet;

use chat_protocol::accounts::UserRef;
use chat_protocol::limits::{KEYWORD_CHARS_MAX, KEYWORDS_MAX};
use chat_protocol::zones::find_zone;
use chat_protocol::{answer, request};

use chat_protocol::requests::IgnoredUser;
use chat_protocol::text::parse_line;
use chat_protocol::{Uid, UserName};

use crate::model::event::Effect;
use crate::model::ignored::IgnoredUsers;
use crate::model::outcome::Outcome;
use crate::model::quiet::Quiet;
use crate::model::state::State;
use crate::model::timeline::HistoryEdge;
use crate::reading::unread;

pub fn are_kept_by_node(state: &State) -> bool {
    state.connection.is_secure && state.me.as_ref().is_some_and(|me| me.member)
}

/// Sends a change of the settings. If it fails, the node's settings replace those that the client shows.
pub fn change(state: &mut State, change: request::Notify) -> Outcome {
    let asking = state.ask_node(change).on_failure(|state, failure| {
        state.flash_news(failure.why);
        let asking = state.ask_node(request::Notify::default());
        let _ = asking.quietly().then(apply_settings);
    });
    asking.then(apply_settings)
}

/// Applies the settings that the node has sent.
pub fn apply_settings(state: &mut State, settings: answer::Notify) {
    if settings.stored {
        apply(state, settings.words, &settings.ignore);
    }
    state.notifications.targets = settings.targets;
    state.notifications.kinds = settings.kinds;
    state.device.levels = settings.levels;
    state.device.paused_until = settings.paused_until;
    if let Some(hours) = settings.quiet {
        let zone = settings.zone.as_deref().and_then(find_zone);
        state.notifications.quiet_zone = zone;
        let hours = Quiet::parse(&hours);
        if std::mem::replace(&mut state.bell.quiet_hours, hours) != hours {
            state.effects.push(Effect::KeepQuiet(hours));
        }
    }
}

/// Returns the keywords and ignored people that the node has to count with, beside those that it keeps.
pub fn for_counting(state: &State) -> (Option<Vec<String>>, Option<Vec<UserRef>>) {
    let is_local = !are_kept_by_node(state);
    let saved = state.device.words.iter().filter(|_| is_local);
    let words: Vec<String> = state
        .filters
        .keywords
        .iter()
        .chain(saved)
        .cloned()
        .collect();
    let is_guest = |name: &UserName| {
        let mut ids = state.filters.ignored.ids().iter();
        !ids.any(|(uid, known)| known == name && state.directory.is_member(uid))
    };
    let names = state
        .filters
        .ignored
        .names()
        .into_iter()
        .filter(is_guest)
        .map(UserRef::Name);
    let ids = state
        .filters
        .ignored
        .ids()
        .keys()
        .cloned()
        .map(UserRef::Uid);
    let ignore: Vec<UserRef> = ids.chain(names).filter(|_| is_local).collect();
    (
        Some(words).filter(|words| !words.is_empty()),
        Some(ignore).filter(|ignore| !ignore.is_empty()),
    )
}

/// Applies the lists that the node keeps.
fn apply(state: &mut State, words: Vec<String>, ignore: &[IgnoredUser]) {
    let (mut all_words, mut ignored) = if are_kept_by_node(state) {
        (Vec::new(), IgnoredUsers::default())
    } else {
        (state.device.words.clone(), state.filters.ignored.clone())
    };
    all_words.retain(|word| !words.contains(word));
    all_words.extend(words);
    for user in ignore {
        ignored.insert(&user.uid, &user.name);
    }
    store_words(state, all_words);
    store_ignored(state, ignored);
}

/// Sends the lists of this device to a node that has none yet.
pub fn hand_over(state: &mut State) {
    let words = state
        .device
        .words
        .iter()
        .chain(state.filters.keywords.iter())
        .take(KEYWORDS_MAX);
    let words: Vec<String> = words.cloned().collect();
    let ignore: Vec<UserRef> = state
        .filters
        .ignored
        .ids()
        .keys()
        .cloned()
        .map(UserRef::Uid)
        .collect();
    if are_kept_by_node(state) && !(words.is_empty() && ignore.is_empty()) {
        let request = request::Notify {
            words: Some(words),
            ignore: Some(ignore),
            ..request::Notify::default()
        };
        let _ = change(state, request);
    }
}

/// Replaces the keywords.
pub fn set_words(state: &mut State, words: Vec<String>) -> Outcome {
    if words.len() > KEYWORDS_MAX {
        return Err(format!("you can have {KEYWORDS_MAX} keywords at most"));
    }
    for word in &words {
        parse_line(word, "words", "keyword", KEYWORD_CHARS_MAX)
            .map_err(|refusal| refusal.message)?;
    }
    if are_kept_by_node(state) {
        let request = request::Notify {
            words: Some(words.clone()),
            ..request::Notify::default()
        };
        change(state, request)?;
    }
    store_words(state, words);
    Ok(())
}

/// Ignores a person, or ends that.
pub fn toggle_ignored(state: &mut State, name: &UserName) -> Outcome {
    let mut ignored = state.filters.ignored.clone();
    let is_ignored = ignored.toggle(name);
    let online = state.user_called(name).map(|user| &user.uid);
    let uid = online
        .or_else(|| Some(&state.directory.find(name.as_str())?.uid))
        .filter(|_| is_ignored);
    if let Some(uid) = uid {
        ignored.insert(uid, name.as_str());
    }
    if are_kept_by_node(state) {
        let unknown = (is_ignored && uid.is_none()).then(|| UserRef::Name(name.clone()));
        let ids = ignored.ids().keys().cloned().map(UserRef::Uid);
        let request = request::Notify {
            ignore: Some(ids.chain(unknown).collect()),
            ..request::Notify::default()
        };
        change(state, request)?;
    }
    store_ignored(state, ignored);
    Ok(())
}

/// Goes on ignoring people under the names that they have now. `people` has each id with its former and present name.
pub fn follow_names<'a>(
    state: &mut State,
    people: impl IntoIterator<Item = (&'a Uid, &'a str, &'a str)>,
) {
    let mut ignored = state.filters.ignored.clone();
    for (uid, former, name) in people {
        if state.filters.ignored.hides(uid, former) && !state.is_me(uid) {
            ignored.insert(uid, former);
            ignored.insert(uid, name);
        }
    }
    store_ignored(state, ignored);
}

fn store_words(state: &mut State, words: Vec<String>) {
    state.counting.are_all_stale |= state.device.words != words;
    state.device.words = words;
    update_own_words(state);
}

/// Collects the words that count as mentions of the user: those of the settings, the keywords and former names.
pub fn update_own_words(state: &mut State) {
    if let Some(me) = &mut state.me {
        let words = state
            .filters
            .keywords
            .iter()
            .chain(&state.device.words)
            .chain(&state.directory.own_former_names);
        me.words = words.cloned().collect();
    }
}

fn store_ignored(state: &mut State, ignored: IgnoredUsers) {
    if ignored == state.filters.ignored {
        return;
    }
    // The client opens no conversations with ignored people, so the new counts may open one.
    state.counting.are_all_stale = true;
    let mut emptied = Vec::new();
    for room in &mut state.rooms {
        if !room.timeline.ignore(&ignored) {
            // The timeline dropped a user's messages while that user was ignored. Reload it to get them back.
            room.timeline.reset(HistoryEdge::More, HistoryEdge::End);
            room.scroll_to_newest();
            emptied.push(room.name.clone());
        }
        if ignored.includes_room(room) {
            unread::set(room, (0, 0), None, |_| true);
        }
        let hidden = room
            .timeline
            .messages_newest_first()
            .filter(|message| ignored.hides(&message.uid, &message.from));
        let hidden: HashSet<Uid> = hidden.map(|message| message.uid.clone()).collect();
        unread::remove_live(room, |live| hidden.contains(&live.uid));
        room.typing
            .retain(|uid, (name, _)| !ignored.hides(uid, name));
    }
    if let Some(pane) = &mut state.thread {
        pane.room.timeline.ignore(&ignored);
    }
    emptied
        .iter()
        .for_each(|room| state.drop_page_requests(room));
    let ids = ignored.ids().iter();
    state.device.ignored = ids
        .map(|(uid, name)| (uid.clone(), name.to_string()))
        .collect();
    state.filters.ignored = ignored;
    let names = state.filters.ignored.names();
    state.effects.push(Effect::KeepIgnored(names));
}
