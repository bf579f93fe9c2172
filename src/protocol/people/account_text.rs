//! Formats the answers to requests about people (accounts, ranks, invitations) as text, for the terminal client,
//! `telnet` and a shell.

use crate::accounts::{Access, DeviceInfo, PersonInfo, TicketInfo, UnconfirmedNode};
use crate::fact::Rank;
use crate::{ServerFrame, Ts, Uid};

/// Returns a frame about accounts as lines of text, and no lines for any other. `time` converts a timestamp to text.
pub fn lines(answer: &ServerFrame, time: impl Fn(Ts) -> String) -> Vec<String> {
    lines_in_team(answer, None, time)
}

/// Like [`lines`], with the team's name in an invitation.
pub fn lines_in_team(
    answer: &ServerFrame,
    team: Option<&str>,
    time: impl Fn(Ts) -> String,
) -> Vec<String> {
    match answer {
        ServerFrame::Ticket(ticket) => ticket_lines(ticket, team, time),
        ServerFrame::Rank { rank } => vec![format!("you are {} now", rank_text(*rank))],
        ServerFrame::SignedIn { device, address } => {
            let device = device_text(device);
            vec![format!("{device} ({address}) has signed in as you")]
        }
        ServerFrame::Invited {
            room,
            by,
            manager: false,
        } => {
            vec![format!(
                "{by} has added you to the private room {room}: /join {room}"
            )]
        }
        ServerFrame::Invited { room, by, .. } => vec![manager_text(room, by)],
        ServerFrame::Kept {} => vec![
            "this chat is invite-only now, and you may stay: set a password, so that you can sign in on other devices"
                .to_owned(),
        ],
        // This direct conversation belonged to the user's earlier guest account. Opening it needs no notice.
        ServerFrame::Joined { room } if room.starts_with('@') => Vec::new(),
        // The frame does not say whether the user has joined on another device, or somebody has added them.
        ServerFrame::Joined { room } => {
            vec![format!("{room} is one of your rooms now: /join {room}")]
        }
        ServerFrame::Muted { room, until, why } => {
            vec![muted_text(room.as_deref(), until.map(time), why)]
        }
        ServerFrame::Expelled { room, now } => vec![expelled_text(room, now.as_deref())],
        ServerFrame::Successor { room, write_to } => vec![successor_text(room, write_to)],
        ServerFrame::Retention {
            room, days, from, ..
        } => vec![retention_line(room.as_deref(), *days, from.map(time))],
        ServerFrame::PasswordReplaced { until } => vec![undo_line(*until, time)],
        ServerFrame::Tickets { tickets, .. } => ticket_list_lines(tickets, time),
        ServerFrame::Devices {
            devices,
            undo_until,
            ..
        } => {
            let mut lines = device_lines(devices, &time);
            lines.extend(undo_until.map(|until| undo_line(until, &time)));
            lines
        }
        ServerFrame::App {
            name, token, url, ..
        } => app_lines(name, token, url.as_deref()),
        ServerFrame::People { people, .. } if people.is_empty() => {
            vec!["nobody was here in the last 30 days".to_owned()]
        }
        ServerFrame::People { people, .. } => person_lines(people, time),
        ServerFrame::Removed {
            user,
            removed,
            open,
            apps,
            nodes,
            ..
        } => removed_lines(user, *removed, *open, apps, nodes),
        ServerFrame::Access {
            room: Some(room),
            access,
            keep,
            ..
        } => room_access_lines(room, *access, keep, time),
        ServerFrame::Access {
            access,
            keep,
            nodes,
            ..
        } => access_lines(*access, keep, nodes, time),
        _ => Vec::new(),
    }
}

/// Returns the lines that show a new token of an app (bot), and explain how scripts and other tools use the token.
fn app_lines(name: &str, token: &str, url: Option<&str>) -> Vec<String> {
    vec![
        format!("{token} is the token of {name}; nobody can see it again"),
        "put it into a file, and use it with: chat send --token-file FILE --room ROOM TEXT"
            .to_owned(),
        format!(
            "incoming webhook for Alertmanager, Grafana, GitHub and Slack-compatible tools: {}",
            hook_address(token, url)
        ),
    ]
}

/// Returns the short statement of a room's retention that stands beside its topic, such as `kept for 30 days`.
pub fn kept_for(days: u32) -> String {
    match days {
        0 => "kept for good".to_owned(),
        1 => "kept for 1 day".to_owned(),
        days => format!("kept for {days} days"),
    }
}

fn retention_line(room: Option<&str>, days: u32, from: Option<String>) -> String {
    let place = room.unwrap_or("this chat");
    let from = from.map_or(String::new(), |from| {
        format!("; older ones will be deleted from {from} on")
    });
    format!("messages in {place} are {}{from}", kept_for(days))
}

fn muted_text(room: Option<&str>, until: Option<String>, why: &str) -> String {
    let place = room.map_or(String::new(), |room| format!(" in {room}"));
    let why = match why {
        "" => String::new(),
        why => format!(" ({why})"),
    };
    match until {
        Some(until) => {
            format!("you are silenced{place} until {until}: you can read, but not write{why}")
        }
        None => format!("you can write again{place}{why}"),
    }
}

fn successor_text(room: &str, write_to: &str) -> String {
    let [former, now] = [room, write_to].map(|room| room.trim_start_matches('@'));
    format!("{former} is {now} now, and gets your message; write to {write_to} from now on")
}

fn expelled_text(room: &str, now: Option<&str>) -> String {
    match now {
        None => format!("you are not in {room} any more"),
        Some(now) if now.starts_with('&') == room.starts_with('&') => {
            format!("{room} is called {now} now")
        }
        Some(now) => format!("{room} is private now, and is named {now}: /join {now}"),
    }
}

pub(crate) fn audit_lines(
    sentences: impl Iterator<Item = (Ts, String)>,
    more: bool,
    time: &impl Fn(Ts) -> String,
) -> Vec<String> {
    let mut lines = Vec::from_iter(sentences.map(|(ts, text)| format!("{}  {text}", time(ts))));
    if lines.is_empty() {
        lines.push("the audit log is empty".to_owned());
    }
    if more {
        lines.push("there are older entries".to_owned());
    }
    lines
}

/// For an open room, lists the people who are in it now. For a room that was just made private, lists the people who
/// can still read it.
fn room_access_lines(
    room: &str,
    access: Access,
    people: &[PersonInfo],
    time: impl Fn(Ts) -> String,
) -> Vec<String> {
    let text = match access {
        Access::Open => format!("{room} is open to everybody; these people are in it now:"),
        Access::Closed => format!("{room} is private now; only these people can read it:"),
    };
    let people = person_lines(people, time).into_iter();
    std::iter::once(text).chain(people).collect()
}

fn access_lines(
    access: Access,
    keep: &[PersonInfo],
    nodes: &[UnconfirmedNode],
    time: impl Fn(Ts) -> String,
) -> Vec<String> {
    let (state, kept) = match access {
        Access::Open => (
            "the chat is open: anybody who reaches it gets in",
            "people without a password, who would be signed out if it became invite-only:",
        ),
        Access::Closed => (
            "the chat is invite-only: people need a password or an invitation; \
             earlier invitations no longer work",
            "people without a password who may stay:",
        ),
    };
    let mut lines = vec![state.to_owned()];
    if !keep.is_empty() {
        lines.push(kept.to_owned());
        lines.extend(person_lines(keep, time));
    }
    if access == Access::Closed {
        let hint = "if a guest was signed out, /reset NAME or chat user reset-password NAME gives them their account back";
        lines.push(hint.to_owned());
    }
    let risk = (access == Access::Closed).then_some("strangers");
    lines.extend(nodes.iter().map(|node| unconfirmed(node, risk)));
    lines
}

fn removed_lines(
    user: &str,
    removed: bool,
    open: bool,
    apps: &[String],
    nodes: &[UnconfirmedNode],
) -> Vec<String> {
    let mut lines = vec![if removed {
        format!("{user} is removed")
    } else {
        format!("{user} can sign in again")
    }];
    if open && removed {
        let hint = "the chat is open, so the person can come back under another name; \
                    only making it invite-only prevents that";
        lines.push(hint.to_owned());
    }
    if !apps.is_empty() {
        let apps = apps.join(", ");
        lines.push(format!("apps of {user} that still send: {apps}"));
    }
    let risk = removed.then_some(user);
    lines.extend(nodes.iter().map(|node| unconfirmed(node, risk)));
    lines
}

fn ticket_list_lines(tickets: &[TicketInfo], time: impl Fn(Ts) -> String) -> Vec<String> {
    if tickets.is_empty() {
        return vec!["no code or invitation is valid now".to_owned()];
    }
    let line = |ticket: &TicketInfo| {
        let id = ticket.id.as_deref().unwrap_or_default();
        let purpose = match ticket.r#for.as_str() {
            "device" => "for another device",
            "invite" => "an invitation",
            "owner" => "the owner's link",
            _ => "for a new password",
        };
        let user = ticket.user.as_deref().unwrap_or("a shell");
        format!("{id}  {purpose}, {user}, until {}", time(ticket.expires))
    };
    tickets.iter().map(line).collect()
}

fn ticket_lines(
    ticket: &TicketInfo,
    team: Option<&str>,
    time: impl Fn(Ts) -> String,
) -> Vec<String> {
    let until = time(ticket.expires);
    let to_team = team.map_or(String::new(), |team| format!(" to {team}"));
    let Some(code) = ticket.ticket.as_deref() else {
        return looked_up_ticket_lines(ticket, &to_team, &until);
    };
    let mut lines = match ticket.r#for.as_str() {
        "device" => vec![
            format!("{code} signs you in on one other device, until {until}"),
            format!("type it there: on the sign-in page, or /code {code} in a terminal"),
        ],
        "invite" => vec![
            format!("{code} is an invitation{to_team}, valid until {until}"),
            format!("type it on the sign-in page, or /code {code} in a terminal"),
        ],
        _ => {
            let user = ticket.user.as_deref().unwrap_or("the person");
            vec![format!(
                "{code} lets {user} choose a new password, until {until}"
            )]
        }
    };
    if let Some(url) = &ticket.url {
        // The link stands alone on its line, so that people can copy it.
        lines.extend(["this link opens the page with it:".to_owned(), url.clone()]);
    }
    lines
}

/// Describes the effect of a ticket to the person who is about to use it.
fn looked_up_ticket_lines(ticket: &TicketInfo, to_team: &str, until: &str) -> Vec<String> {
    let user = ticket.user.as_deref().unwrap_or("somebody");
    let does = match ticket.r#for.as_str() {
        "device" => format!("sign in as {user} here?"),
        "invite" => format!("{user} invites you{to_team}."),
        "owner" => "become the owner, with a new account?".to_owned(),
        _ => format!(
            "choose a new password as {user}? That signs out your devices, and removes your notification devices and addresses."
        ),
    };
    vec![format!(
        "{does} Type the same line again; the code works until {until}"
    )]
}

/// Marks the external members in the lines of a list of people, whose entries have no field for that.
pub fn mark_external(
    lines: &mut [String],
    answer: &ServerFrame,
    is_external: impl Fn(&Uid) -> bool,
) {
    if let ServerFrame::People { people, .. } = answer {
        let external = lines
            .iter_mut()
            .zip(people)
            .filter(|(_, person)| is_external(&person.uid));
        external.for_each(|(line, _)| line.push_str("  external"));
    }
}

fn person_lines(people: &[PersonInfo], time: impl Fn(Ts) -> String) -> Vec<String> {
    let width = people.iter().map(|person| person.name.chars().count());
    let width = width.max().unwrap_or(0);
    let line = |person: &PersonInfo| {
        let rank = match person.rank {
            _ if person.removed => "removed",
            _ if person.app => "app",
            _ if person.script => "script",
            rank => rank_text(rank),
        };
        format!("{:width$}  {rank:13}  {}", person.name, time(person.seen))
    };
    people.iter().map(line).collect()
}

/// Returns the webhook URL through which other tools post messages as an app (bot). This is `url` if the node has
/// provided one. Otherwise the result has a placeholder where the chat's public URL belongs.
pub fn hook_address(token: &str, url: Option<&str>) -> String {
    url.map_or_else(
        || format!("ADDRESS-OF-THE-PAGE/hook/{token}"),
        str::to_owned,
    )
}

/// Tells a user who has become a manager of a private room what managers can do.
pub fn manager_text(room: &str, by: &str) -> String {
    format!("{by} has made you a moderator of {room}: you can add and remove people")
}

fn device_text(name: &str) -> &str {
    if name.is_empty() { "a program" } else { name }
}

fn device_lines(devices: &[DeviceInfo], time: impl Fn(Ts) -> String) -> Vec<String> {
    let line = |(number, device): (usize, &DeviceInfo)| {
        let name = device_text(&device.name);
        let seen = if device.this {
            "this device".to_owned()
        } else {
            format!("last seen {}", time(device.seen))
        };
        let since = time(device.since);
        format!(
            "{number}  {name}  ({})  signed in {since}, {seen}",
            device.address
        )
    };
    (1..).zip(devices).map(line).collect()
}

/// Tells the user that another device has replaced the lost password, and how to undo this.
fn undo_line(until: Ts, time: impl Fn(Ts) -> String) -> String {
    format!(
        "another device has replaced your lost password; if that was not you, undo it until {}: \
         by /password undo in chat-tui, or under \"Devices\" in the browser",
        time(until)
    )
}

pub fn rank_text(rank: Rank) -> &'static str {
    match rank {
        Rank::Guest => "guest",
        Rank::Member => "member",
        Rank::Administrator => "administrator",
        Rank::Owner => "owner",
    }
}

/// Names a node that has not confirmed a decision. `readers` are the people whom the decision keeps out.
pub(crate) fn unconfirmed(node: &UnconfirmedNode, readers: Option<&str>) -> String {
    let state = match node.down_s {
        0 => "has not confirmed yet".to_owned(),
        seconds => format!("not heard for {} min", seconds.div_ceil(60)),
    };
    let risk = readers.map_or(String::new(), |who| format!(", {who} can still read there"));
    format!("{}: {state}{risk}", node.name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_notice_of_a_new_room_also_fits_somebody_who_was_added() {
        let room = "ops".to_owned();
        let lines = lines(&ServerFrame::Joined { room }, |_| String::new());
        assert_eq!(lines, ["ops is one of your rooms now: /join ops"]);
    }

    #[test]
    fn the_answer_to_a_removal_says_where_the_person_can_still_read() {
        let node = UnconfirmedNode {
            name: "n3".to_owned(),
            down_s: 720,
        };
        let lines = removed_lines("bob", true, false, &[], &[node]);
        assert_eq!(
            lines[1],
            "n3: not heard for 12 min, bob can still read there"
        );
    }
}
