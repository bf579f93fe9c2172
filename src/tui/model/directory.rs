//! The people of the chat, online or not.

use std::collections::{HashMap, HashSet};

use chat_protocol::requests::{NamedUser, Person, PersonPresence, TeamInfo};
use chat_protocol::{Ts, Uid, UserName};

#[derive(Clone, Debug, Default)]
pub(crate) struct Directory {
    pub people: HashMap<Uid, Person>,
    pub apps: HashSet<Uid>,
    pub on_demand: OnDemand,
    /// Whether the whole list has just come, and the rest of the client has yet to follow it.
    pub is_new: bool,
    /// The external members who have lost their access. Their messages keep the mark.
    pub removed_externals: HashSet<Uid>,
    /// The signed-in user's former names, which still count as mentions.
    pub own_former_names: Vec<String>,
    /// When the node last listed everybody.
    pub loaded_at: Option<Ts>,
    /// The other people of each conversation of three or more, by the name of its room.
    pub groups: HashMap<String, Vec<NamedUser>>,
    /// The present name of each former name of a room that the node has told of.
    pub renamed_rooms: HashMap<String, String>,
    /// The people in an external member's rooms for whom the client has asked for the directory again.
    pub looked_for: HashSet<Uid>,
    /// Its name is sanitized.
    pub team: TeamInfo,
    /// Notes about the team that wait until a room is loaded.
    pub team_notes: Vec<String>,
    /// The name that the client has made of a typed full name, and that full name, until the user has a password.
    pub typed_full_name: Option<(UserName, String)>,
    /// Former names of the user's conversation partners that now belong to somebody else. `/msg` asks for confirmation
    /// before it sends a text to such a name.
    pub reused_names: Vec<String>,
}

/// In a large chat, the client has only the people and rooms that it has asked for.
#[derive(Clone, Debug, Default)]
pub(crate) struct OnDemand {
    pub lacks_people: bool,
    pub lacks_rooms: bool,
    /// The conversations of the last list of rooms whose partners have lost their names.
    pub nameless_conversations: HashSet<String>,
    /// The people of whose changes the node tells this session.
    pub watched: HashSet<Uid>,
    /// The word for which the client has last asked.
    pub prefix: String,
    /// Whether an answer to it has just come, which the switcher has yet to show.
    pub has_matches: bool,
    /// When a request has last failed.
    pub failed_at: Option<Ts>,
}

impl Directory {
    /// The node announces each new member to a client with the whole list, so an unknown person is a guest then.
    pub fn is_guest(&self, uid: &Uid) -> bool {
        self.people
            .get(uid)
            .map_or(!self.on_demand.lacks_people, |person| person.guest)
    }

    /// Finds a person by name. Among guests who have had the same name, one who is online comes first.
    pub fn find(&self, name: &str) -> Option<&Person> {
        let key = UserName::parse(name).ok()?.key();
        let has_name =
            |person: &&Person| UserName::parse(&person.name).is_ok_and(|name| name.key() == key);
        let named = self.people.values().filter(has_name);
        named.min_by_key(|person| (person.guest, person.presence == PersonPresence::Offline))
    }

    /// Returns whether the user has a password.
    pub fn is_member(&self, uid: &Uid) -> bool {
        self.people.get(uid).is_some_and(|person| !person.guest)
    }

    pub fn is_external(&self, uid: &Uid) -> bool {
        self.people.get(uid).map_or_else(
            || self.removed_externals.contains(uid),
            |person| person.external,
        )
    }

    pub fn set_presence(&mut self, uid: &Uid, presence: PersonPresence) {
        if let Some(person) = self.people.get_mut(uid) {
            person.presence = presence;
        }
    }

    /// Returns the text that follows an author's name in lists of messages.
    pub fn mark_of(&self, uid: &Uid) -> &'static str {
        if self.apps.contains(uid) {
            " (app)"
        } else if self.is_external(uid) {
            " (external)"
        } else {
            ""
        }
    }

    /// Returns a person's full name and status, as in `Bob Berg · on call`, behind the mark of an external member. The
    /// text is not sanitized.
    pub fn profile(&self, uid: &Uid, now: Ts) -> String {
        let person = self.people.get(uid).into_iter();
        let parts = person.flat_map(|person| {
            person
                .full_name
                .as_deref()
                .into_iter()
                .chain(person.status_at(now))
        });
        let mark = self.is_external(uid).then_some("external").into_iter();
        Vec::from_iter(mark.chain(parts)).join(" · ")
    }
}

/// Returns the title of a conversation of three or more, such as `ivo, lena`.
pub(crate) fn group_title(people: &[NamedUser]) -> String {
    let mut names: Vec<&str> = people.iter().map(|person| person.name.as_str()).collect();
    names.sort_by_cached_key(|name| name.to_lowercase());
    names.join(", ")
}

pub(crate) fn presence_of(away: bool) -> PersonPresence {
    if away {
        PersonPresence::Away
    } else {
        PersonPresence::Online
    }
}
