//! Handles the requests that set ranks, remove a user, and close the chat to strangers.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

use chat_protocol::accounts::{Access, NewTicket, PersonInfo, UnconfirmedNode, UserRef};
use chat_protocol::fact::{Author, Change, Rank};
use chat_protocol::limits::SERVER_LINE_BYTES_MAX;
use chat_protocol::requests::{Banned, Either, sort_people};
use chat_protocol::{Refusal, Ts, Uid, UserName, answer, request};

use super::credentials::removal_endings;
use super::{external_members, find_person, find_user, tickets};
use crate::accounts::facts::{Accounts, DeviceSignIn, Occasion};
use crate::dispatch::actor::{Actor, forbidden};
use crate::dispatch::pages::{self, PAGE_ITEMS_MAX, Page};
use crate::dispatch::rooms::managers::appoint_in_rooms_of;
use crate::features::paging::empty_groups;
use crate::shared::Shared;

/// Microseconds for which a guest who has left stays in the list of people.
const LISTED_US: i64 = 30 * 24 * 3600 * 1_000_000;

/// Maximum time for which the answer waits until other nodes confirm a decision.
const CONFIRMATION_MAX: Duration = Duration::from_secs(2);

/// Pause between two checks whether the other nodes have confirmed the decision.
const CONFIRMATION_POLL: Duration = Duration::from_millis(20);

/// Lists all members and apps, and the guests of the last 30 days.
pub(in crate::dispatch) async fn people(
    shared: &Shared,
    actor: &Actor,
    _: request::People,
) -> Result<answer::People, Refusal> {
    actor.require(Rank::Administrator, "list the people")?;
    Ok(answer::People {
        people: listed(shared, |_| true),
    })
}

/// Answers `list_people`.
pub(in crate::dispatch) async fn people_page(
    shared: &Shared,
    actor: &Actor,
    request: request::ListPeople,
) -> Result<answer::PeoplePage, Refusal> {
    let after = request.after;
    let only_guests = request.guests == Some(true);
    actor.require(Rank::Administrator, "list the people")?;
    let (all, end) = if only_guests {
        (guests(shared), None)
    } else {
        let members = shared.accounts.look(|accounts| {
            let later = accounts
                .members_from(pages::start_after(after.as_deref()))
                .filter(|uid| Some(uid.as_str()) > after.as_deref());
            Vec::from_iter(later.take(PAGE_ITEMS_MAX + 1).cloned())
        });
        let end = (members.len() > PAGE_ITEMS_MAX).then(|| members[PAGE_ITEMS_MAX - 1].to_string());
        (listed_with(shared, &members, |_| true), end)
    };
    let Page { items, next } = pages::page(all, after, |person| person.uid.as_str())
        .ending_at(end, |person| person.uid.as_str());
    let access = shared.accounts.look(|accounts| accounts.access());
    Ok(answer::PeoplePage {
        people: items,
        access,
        next,
    })
}

/// Returns the matching people, the highest rank first. Within a rank, the people who were online most recently come
/// first.
pub(crate) fn listed(shared: &Shared, matches: impl Fn(&PersonInfo) -> bool) -> Vec<PersonInfo> {
    let members = shared
        .accounts
        .look(|accounts| Vec::from_iter(accounts.members().cloned()));
    listed_with(shared, &members, matches)
}

/// Like [`listed`], but of the members it has only these.
fn listed_with(
    shared: &Shared,
    members: &[Uid],
    matches: impl Fn(&PersonInfo) -> bool,
) -> Vec<PersonInfo> {
    let now = shared.now();
    let people = shared.people();
    let mut found: Vec<PersonInfo> = shared.accounts.look(|accounts| {
        let known = people.names.records().map(|record| &record.uid);
        let others = accounts
            .users()
            .filter(|(_, account)| account.password.is_none() || account.removed)
            .map(|(uid, _)| uid);
        let mut uids = Vec::from_iter(
            known
                .filter(|uid| !accounts.is_member(uid))
                .chain(others)
                .chain(members),
        );
        uids.sort_unstable();
        uids.dedup();
        uids.retain(|uid| !people.names.is_only_imported(uid));
        let info = |uid: &Uid| {
            let seen = if people.presence.is_here(uid) {
                now
            } else {
                people.names.last_here(uid).unwrap_or(Ts(0))
            };
            Some(PersonInfo {
                app: accounts.is_app(uid),
                name: people.name(uid)?.to_string(),
                uid: uid.clone(),
                rank: accounts.rank(uid),
                removed: accounts.is_removed(uid),
                script: people.names.is_script(uid),
                muted: accounts.muted_until(uid, None, now),
                seen,
            })
        };
        uids.into_iter().filter_map(info).collect()
    });
    let is_listed = |person: &PersonInfo| {
        person.rank > Rank::Guest || person.app || now.0 - person.seen.0 <= LISTED_US
    };
    found.retain(|person| is_listed(person) && matches(person));
    sort_people(&mut found);
    // Each call of a script that signs in by a mere name is another user. The latest call stands for all.
    let mut scripts = HashSet::new();
    found.retain(|person| {
        !person.script
            || person.rank > Rank::Guest
            || person.app
            || scripts.insert(person.name.clone())
    });
    found
}

pub(crate) async fn set_rank(
    shared: &Arc<Shared>,
    actor: &Actor,
    request::Rank { user, rank }: request::Rank,
) -> Result<Either<answer::Ok, answer::Ticket>, Refusal> {
    let (uid, name) = find_user(shared, &user).map_err(|mut unknown| {
        if rank == Rank::Owner && actor.user.is_none() {
            unknown.message += if shared.accounts.look(Accounts::has_owner) {
": `chat user list` lists the names, and `chat invitation create` lets somebody in"
} else {
                    ": `chat invitation create --owner` prints a link whose first user becomes the owner"
                };
        }
        unknown
    })?;
    let current = shared.accounts.look(|accounts| accounts.rank(&uid));
    if rank == Rank::Owner || current == Rank::Owner {
        if actor.user.is_some() {
            let message = "to appoint or remove an owner, run chat user role NAME owner (or member) on a node's machine";
            return Err(forbidden(message.to_owned()));
        }
    } else {
        actor.require(Rank::Owner, "appoint administrators")?;
    }
    if rank > current {
        check_not_removed(shared, &uid, &name)?;
        if shared.access().is_external(&uid) {
            return Err(forbidden(format!(
                "{name} is an external member, and has to become a full member first"
            )));
        }
    }
    if current == Rank::Guest && rank == Rank::Owner {
        // Only a user with a password can have a rank. So the answer contains a ticket with which the guest first
        // chooses a password.
        let user = UserRef::Uid(uid);
        let ticket =
            tickets::make_with_terms(shared, actor, NewTicket::Password { user }, None).await?;
        return Ok(Either::Second(ticket));
    }
    if current == Rank::Guest {
        return Err(forbidden(format!(
            "{name} has to choose a password first, because a role needs one"
        )));
    }
    if current != rank {
        let change = Change::Rank { uid, rank };
        shared.decide(actor.author(), "", vec![change]).await?;
        shared.store_stricter_outcomes().await;
        if rank < current {
            wait_for_confirmations(shared).await;
        }
    }
    Ok(Either::First(answer::Ok::default()))
}

/// Checks that the user was not removed from the chat, before a decision that would be of no use to a removed person.
pub(crate) fn check_not_removed(
    shared: &Shared,
    uid: &Uid,
    name: &UserName,
) -> Result<(), Refusal> {
    if shared.accounts.look(|accounts| accounts.is_removed(uid)) {
        Err(forbidden(format!("{name} is banned from this chat")))
    } else {
        Ok(())
    }
}

pub(in crate::dispatch) async fn ban(
    shared: &Arc<Shared>,
    actor: &Actor,
    request: request::Ban,
) -> Result<Banned, Refusal> {
    set_ban(shared, actor, &request.user, true, &request.why).await
}

/// Like [`ban`], with a shorter answer. This request also lifts a ban.
pub(in crate::dispatch) async fn remove(
    shared: &Arc<Shared>,
    actor: &Actor,
    request::Remove { user, on, why }: request::Remove,
) -> Result<answer::Removed, Refusal> {
    let banned = set_ban(shared, actor, &user, on, &why).await?;
    Ok(banned.into_removed(on))
}

pub(in crate::dispatch) async fn set_ban(
    shared: &Arc<Shared>,
    actor: &Actor,
    user: &UserRef,
    on: bool,
    why: &str,
) -> Result<Banned, Refusal> {
    actor.require(Rank::Administrator, "ban people")?;
    let (uid, name) = if on {
        find_person(shared, user)?
    } else {
        find_user(shared, user)?
    };
    let rank = shared.accounts.look(|accounts| accounts.rank(&uid));
    actor.require_above(rank, name.as_str())?;
    if !on
        && shared
            .accounts
            .look(|accounts| accounts.erased.contains(&uid))
    {
        return Err(forbidden(format!(
            "{name} was erased, which is final; the person can come back with a new account"
        )));
    }
    if !on {
        external_members::check_may_return(shared, &uid, &name)?;
    }
    let (mut changes, invitations) = if on {
        removal_endings(shared, Occasion::Ban, &uid)
    } else {
        Default::default()
    };
    changes.insert(
        0,
        Change::Removed {
            uid: uid.clone(),
            removed: on,
        },
    );
    shared.decide(actor.author(), why, changes).await?;
    shared.store_stricter_outcomes().await;
    appoint_in_rooms_of(shared, std::slice::from_ref(&uid)).await;
    let apps_that = |stop: bool| {
        shared.accounts.look(|accounts| {
            let apps = accounts.apps_made_by(&uid).filter(|_| on);
            let apps = apps.filter(|(id, app)| accounts.why_stopped(id, app).is_some() == stop);
            apps.map(|(id, _)| accounts.name_of(id)).collect()
        })
    };
    let now = shared.now();
    let emptied_groups: Vec<String> = shared.accounts.look(|accounts| {
        let own = empty_groups(accounts, now).filter(|(_, members)| members.contains(&uid));
        own.map(|(name, _)| name.to_owned()).collect()
    });
    let mut rotations = shared.paging().rotations_of(&uid);
    rotations.retain(|group| !emptied_groups.contains(group));
    Ok(Banned {
        user: name.to_string(),
        open: shared.accounts.look(|accounts| accounts.access()) == Access::Open,
        invitations,
        apps: apps_that(false),
        stopped_apps: apps_that(true),
        emptied_groups,
        rotations,
        nodes: wait_for_confirmations(shared).await,
    })
}

pub(in crate::dispatch) async fn access(
    shared: &Arc<Shared>,
    actor: &Actor,
    request: request::Access,
) -> Result<Either<answer::Access, answer::Ok>, Refusal> {
    match request.access {
        Some(access) => set_access(shared, actor, access, &request.keep).await,
        None => show_access(shared, actor).map(Either::First),
    }
}

fn show_access(shared: &Shared, actor: &Actor) -> Result<answer::Access, Refusal> {
    actor.require(Rank::Administrator, "see who would be kept")?;
    Ok(access_answer(shared, guests(shared), Vec::new()))
}

pub(crate) async fn set_access(
    shared: &Arc<Shared>,
    actor: &Actor,
    access: Access,
    keep: &[UserRef],
) -> Result<Either<answer::Access, answer::Ok>, Refusal> {
    actor.require(Rank::Owner, "make the chat invite-only or open")?;
    if access != Access::Closed {
        external_members::check_none(shared)?;
    }
    let kept = keep.iter().map(|user| Ok(find_user(shared, user)?.0));
    let mut kept = kept.collect::<Result<Vec<Uid>, Refusal>>()?;
    if access == Access::Closed {
        // `keep` lists guests who stay signed in although the chat is closed. If the chat is closed already, the guests
        // who were kept earlier stay in the list.
        kept.extend(
            shared
                .accounts
                .look(|accounts| accounts.kept().cloned().collect::<Vec<_>>()),
        );
        kept.sort_unstable();
        kept.dedup();
    }
    let earlier_guests: Vec<Uid> = guests(shared).into_iter().map(|guest| guest.uid).collect();
    // Each closing revokes all invitations, so a repeated one must store nothing.
    if access != Access::Closed || !is_closed_with(shared, &kept) {
        shared
            .decide(actor.author(), "", vec![Change::Access { access, kept }])
            .await?;
    }
    shared.store_stricter_outcomes().await;
    appoint_in_rooms_of(shared, &earlier_guests).await;
    let nodes = wait_for_confirmations(shared).await;
    // The change is made, so its answer must not fail for its length. Those who were named to be kept always fit.
    let keep = guests(shared);
    Ok(
        if pages::fitting(&keep, SERVER_LINE_BYTES_MAX * 7 / 8) == keep.len() {
            Either::First(access_answer(shared, keep, nodes))
        } else {
            Either::Second(answer::Ok::default())
        },
    )
}

/// Returns whether the chat is invite-only, and all these people may stay.
pub(crate) fn is_closed_with(shared: &Shared, kept: &[Uid]) -> bool {
    shared.accounts.look(|accounts| {
        let known: HashSet<&Uid> = accounts.kept().collect();
        accounts.access() == Access::Closed
            && kept
                .iter()
                .all(|uid| known.contains(uid) || !accounts.is_guest(uid))
    })
}

/// Returns the guests who can sign in.
pub(crate) fn guests(shared: &Shared) -> Vec<PersonInfo> {
    listed(shared, |person| {
        let check =
            |accounts: &Accounts| accounts.check_device(&person.uid, DeviceSignIn::default());
        person.rank == Rank::Guest && !person.app && shared.accounts.look(check).is_ok()
    })
}

fn access_answer(
    shared: &Shared,
    keep: Vec<PersonInfo>,
    nodes: Vec<UnconfirmedNode>,
) -> answer::Access {
    let access = shared.accounts.look(|accounts| accounts.access());
    answer::Access {
        room: None,
        access,
        keep,
        nodes,
    }
}

/// Stores a decision that ends somebody's access. It must outlast the loss of this node, so the other nodes get it first.
pub(crate) async fn end_access(
    shared: &Shared,
    by: Author,
    changes: Vec<Change>,
) -> Result<(), Refusal> {
    shared.decide(by, "", changes).await?;
    wait_for_confirmations(shared).await;
    Ok(())
}

/// Waits up to two seconds until all reachable nodes have confirmed that they have this node's account facts. Returns
/// the nodes that have not confirmed, including the unreachable ones.
pub(crate) async fn wait_for_confirmations(shared: &Shared) -> Vec<UnconfirmedNode> {
    let held = shared.accounts.held();
    let until = tokio::time::Instant::now() + CONFIRMATION_MAX;
    loop {
        let missing = shared.replicator().nodes_missing_facts(&held);
        let is_reachable = |node: &UnconfirmedNode| node.down_s == 0;
        if !missing.iter().any(is_reachable) || tokio::time::Instant::now() >= until {
            return missing;
        }
        tokio::time::sleep(CONFIRMATION_POLL).await;
    }
}
