//! `erase`: removes a person, and erases their messages, reactions and devices on all nodes.

use chat_protocol::accounts::UserRef;
use chat_protocol::fact::{Change, Rank};
use chat_protocol::requests::{ACKNOWLEDGED, EndedInvitations, Erased, PIN};
use chat_protocol::{ErrorCode, Refusal, Uid, answer, request};

use crate::accounts::facts::Occasion;
use crate::features::sign_in::removal_endings;
use crate::handler::{Actor, find_imported, find_person, forbidden, wait_for_confirmations};
use crate::shared::catching_up::Need;
use crate::shared::{Shared, own_messages};

/// Counts what the person has left and, if `is_confirmed`, erases it. Answers when this node has erased its rows.
pub(super) async fn erase(
    shared: &Shared,
    actor: &Actor,
    request::Erase { user, confirm }: request::Erase,
) -> Result<answer::Erased, Refusal> {
    let is_confirmed = confirm == Some(true);
    actor.require(Rank::Owner, "erase people")?;
    // The name of an imported person leads nowhere until they are claimed.
    let imported = || find_person(shared, &UserRef::Uid(find_imported(shared, &user)?.uid));
    let (uid, name) =
        find_person(shared, &user).or_else(|unknown| imported().map_err(|_| unknown))?;
    let (rank, former) = shared.accounts.read(|accounts| {
        let former = accounts.former_users().former(&uid, |_| false);
        (
            accounts.rank(&uid),
            former.into_iter().cloned().collect::<Vec<Uid>>(),
        )
    });
    actor.require_above(rank, name.as_str())?;
    if rank == Rank::Owner && !shared.accounts.read(|accounts| accounts.is_removed(&uid)) {
        return Err(forbidden(format!(
            "{name} is an owner: change their role first, with chat user role {name} member"
        )));
    }
    if is_confirmed && !shared.is_up_to_date(Need::ReachableFacts) {
        let message =
            "this node may be behind the others, so it erases nobody; chat status says why";
        return Err(Refusal::new(ErrorCode::Unavailable, message));
    }
    let accounts = [std::slice::from_ref(&uid), &former].concat();
    let counted = accounts.clone();
    let traces = shared
        .store
        .read(move |reader| reader.traces(&counted))
        .await?;
    let mut nodes = Vec::new();
    let mut invitations = None;
    if is_confirmed {
        keep_pins_and_acknowledgements(shared, &accounts).await?;
        let (mut endings, ended) = removal_endings(shared, Occasion::Erase, &uid);
        endings.extend(shared.accounts.read(|current| current.barring(&uid)));
        decide_and_erase(shared, actor, accounts, endings).await?;
        invitations = Some(ended).filter(|ended| *ended != EndedInvitations::default());
        nodes = wait_for_confirmations(shared).await;
    }
    let name_of = |uid: &Uid| {
        let people = shared.lock_people();
        people
            .name(uid)
            .map_or_else(|| format!("={uid}"), ToString::to_string)
    };
    Ok(Erased {
        user: name.to_string(),
        uid,
        former: former.iter().map(name_of).collect(),
        messages: traces.messages,
        reactions: traces.reactions,
        devices: traces.devices,
        done: is_confirmed,
        nodes,
        invitations,
    })
}

/// Pins and acknowledgements are reactions, which an erasure withdraws with their author. So the chat adds them under
/// its own name first. Resolving the pages instead would let an alert that still fires page again.
async fn keep_pins_and_acknowledgements(shared: &Shared, people: &[Uid]) -> Result<(), Refusal> {
    let marked_with = |emoji: &'static str| {
        let people = people.to_vec();
        shared
            .store
            .read(move |reader| reader.others_messages_with(emoji, &people))
    };
    for message in marked_with(PIN).await? {
        own_messages::react_as_chat(shared, message.room.try_into()?, message.id, PIN, true)
            .await?;
    }
    for message in marked_with(ACKNOWLEDGED).await? {
        if let Some(page) = shared.accounts.urgent(&message.id).await? {
            shared.paging().keep_acknowledgement(page, people).await?;
        }
    }
    Ok(())
}

async fn decide_and_erase(
    shared: &Shared,
    actor: &Actor,
    accounts: Vec<Uid>,
    endings: Vec<Change>,
) -> Result<(), Refusal> {
    let erased = shared.people_to_erase();
    let changes = accounts
        .iter()
        .filter(|uid| !erased.contains(uid))
        .flat_map(|uid| {
            let removal = Change::Removed {
                uid: uid.clone(),
                removed: true,
            };
            [removal, Change::Erased { uid: uid.clone() }]
        });
    let changes: Vec<Change> = changes.chain(endings).collect();
    if !changes.is_empty() {
        shared.decide(actor.author(), "", changes).await?;
    }
    // If the client leaves meanwhile, the node's job for erasing does the rest.
    while shared.store.erase_next(shared.people_to_erase()).await? {}
    Ok(())
}
