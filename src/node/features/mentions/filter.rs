//! Decides whose messages a user sees, and by which words others mention the user.

use std::ops::Range;

use chat_markup::{Mentions, group_words};
use chat_protocol::accounts::UserRef;
use chat_protocol::limits::{IGNORED_MAX, KEYWORD_CHARS_MAX, KEYWORDS_MAX};
use chat_protocol::text::parse_line;
use chat_protocol::{ErrorCode, NameKey, Refusal, Ts, Uid, UserName};

use super::named_people::mention_names;
use crate::handler::RequestContext;
use crate::shared::Shared;
use crate::store::{Participant, Reader, ScannedMessage, StoreError, Thread};

pub(crate) struct MessageFilter {
    /// The user, and the guest accounts that the same person used earlier.
    pub identities: Vec<Uid>,
    names: Vec<String>,
    /// The groups in which the user has ever been, each with the times of that.
    groups: Vec<(String, Vec<Range<Ts>>)>,
    bare_names: bool,
    keywords: Vec<String>,
    ignored: Vec<Uid>,
    ignored_names: Vec<NameKey>,
    /// Whether the client shows replies only in their threads.
    pub(crate) folds_replies: bool,
}

impl MessageFilter {
    /// Returns the session's user, with the settings that the node keeps.
    pub fn of(context: &RequestContext) -> MessageFilter {
        MessageFilter::of_user(&context.shared, &context.user.uid)
    }

    pub(crate) fn of_user(shared: &Shared, uid: &Uid) -> MessageFilter {
        let settings = shared.accounts.read(|accounts| accounts.settings(uid));
        let ignored = settings.ignore.unwrap_or_default();
        let ignored_names = ignored.iter().filter_map(|ignored| ignored.name.as_ref());
        let identities = shared.lock_people().identities(uid);
        MessageFilter {
            identities,
            folds_replies: false,
            names: mention_names(shared, uid),
            groups: shared
                .accounts
                .read(|accounts| accounts.groups.of_user(uid)),
            bare_names: !settings.needs_at_sign,
            keywords: settings.words.unwrap_or_default(),
            ignored_names: ignored_names.map(UserName::key).collect(),
            ignored: ignored.into_iter().map(|ignored| ignored.uid).collect(),
        }
    }

    /// Adds the settings that a client keeps itself, as a guest's does.
    pub fn with(
        mut self,
        words: Option<Vec<String>>,
        ignore: Option<Vec<UserRef>>,
    ) -> Result<MessageFilter, Refusal> {
        self.keywords
            .extend(check_keywords(words.unwrap_or_default())?);
        for user in check_ignored(ignore.unwrap_or_default())? {
            match user {
                UserRef::Uid(uid) => self.ignored.push(uid),
                UserRef::Name(name) => self.ignored_names.push(name.key()),
            }
        }
        Ok(self)
    }

    /// Returns whether the message is from somebody else who is not ignored.
    pub(crate) fn accepts(&self, message: &ScannedMessage<'_>) -> bool {
        self.accepts_author(message.uid, message.name)
    }

    pub(crate) fn accepts_author(&self, author: &str, name: &str) -> bool {
        let has_ignored_name = || {
            let name = UserName::from_stored(name);
            name.is_ok_and(|name| self.ignored_names.contains(&name.key()))
        };
        let mut unheard = self.identities.iter().chain(&self.ignored);
        !unheard.any(|uid| uid.as_str() == author)
            && (self.ignored_names.is_empty() || !has_ignored_name())
    }

    /// A group in which the user was at the time `ts` counts as the user's name with `@`.
    pub(crate) fn mentions_in(&self, text: &str, ts: Ts) -> Mentions {
        let mut mentions = Mentions::of_person(text, &self.names, &self.keywords, self.bare_names);
        let is_by_group = text.contains('@')
            && self.groups.iter().any(|(name, times)| {
                times.iter().any(|time| time.contains(&ts))
                    && Mentions::of(text, std::slice::from_ref(name), &[]).signed_name
            });
        mentions.signed_name |= is_by_group;
        mentions.word |= is_by_group;
        mentions
    }

    /// Returns the words that can mention the user in any room if an `@` stands before them.
    pub(crate) fn signed_words(&self) -> Vec<String> {
        self.names
            .iter()
            .chain(self.groups.iter().map(|(name, _)| name))
            .cloned()
            .collect()
    }

    /// Returns the words that can mention a member of a room if an `@` stands before them.
    pub(crate) fn mention_words(&self) -> Vec<String> {
        let signed = self.signed_words();
        let own = signed.iter().chain(&self.keywords);
        let own = own.map(|word| word.trim_start_matches('@').to_owned());
        own.chain(group_words().map(str::to_owned)).collect()
    }

    /// Returns all that can stand for the user in the thread index.
    pub(crate) fn participants(&self) -> Vec<Participant> {
        let authors = self.identities.iter().cloned().map(Participant::Author);
        let named = self.signed_words().into_iter().map(Participant::Named);
        let follower = self.identities.first().cloned().map(Participant::Follower);
        authors.chain(named).chain(follower).collect()
    }

    /// Returns when the user has first written or was first named in the thread, from this time on.
    pub(crate) fn first_turn(
        &self,
        reader: &Reader,
        thread: &Thread,
        from: Ts,
    ) -> Result<Option<Ts>, StoreError> {
        let mut turns = Vec::new();
        let authors = self.identities.iter().cloned().map(Participant::Author);
        for who in authors.chain(self.names.iter().cloned().map(Participant::Named)) {
            turns.extend(reader.first_turn(thread, &who, from)?);
        }
        for (name, times) in &self.groups {
            let group = Participant::Named(name.clone());
            for time in times
                .iter()
                .filter(|time| time.end > thread.first && time.start <= thread.last)
            {
                let turn = reader.first_turn(thread, &group, from.max(time.start))?;
                turns.extend(turn.filter(|ts| *ts < time.end));
            }
        }
        Ok(turns.into_iter().min())
    }

    pub(crate) fn is_replied_to(&self, message: &ScannedMessage<'_>) -> bool {
        let author = message.reply_to.and_then(|id| id.split('.').next());
        self.identities
            .iter()
            .any(|uid| Some(uid.as_str()) == author)
    }
}

/// Returns the keywords without repetitions and white space around them.
pub(crate) fn check_keywords(words: Vec<String>) -> Result<Vec<String>, Refusal> {
    let mut checked: Vec<String> = Vec::new();
    for word in words {
        let word = parse_line(&word, "words", "keyword", KEYWORD_CHARS_MAX)?;
        if word.is_empty() {
            return Err(Refusal::field("words", "has an empty keyword"));
        }
        if !checked.contains(&word) {
            checked.push(word);
        }
        if checked.len() > KEYWORDS_MAX {
            return Err(Refusal::new(
                ErrorCode::BadFrame,
                format!("you can have {KEYWORDS_MAX} keywords at most"),
            ));
        }
    }
    Ok(checked)
}

pub(crate) fn check_ignored(users: Vec<UserRef>) -> Result<Vec<UserRef>, Refusal> {
    if users.len() <= IGNORED_MAX {
        Ok(users)
    } else {
        Err(Refusal::new(
            ErrorCode::BadFrame,
            format!("you can ignore {IGNORED_MAX} people at most"),
        ))
    }
}
