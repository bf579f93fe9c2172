//! `chat tail`: prints a room's newest messages, and with `--follow` all later ones.

mod dedup;
mod state_changes;

use std::fs::File;
use std::os::fd::AsFd;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use chat_client::ClientEvent;
use chat_protocol::files::FileMessage;
use chat_protocol::limits::HISTORY_MAX;
use chat_protocol::server::Message;
use chat_protocol::{ClientFrame, ErrorCode, HistoryRange, RoomRef, ServerFrame, answer, request};
use chat_tui::LocalZone;
use clap::Args;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ZonedDateTime};

use self::dedup::TailDedup;
use self::state_changes::{StateChange, StateChanges};
use super::send::recipient;
use crate::cli::connection::context::now;
use crate::cli::connection::room_lookup::{existence_request, shows_existence};
use crate::cli::connection::script_client::{ScriptClient, SignIn, is_answer};
use crate::cli::output::message_format::{self, Transcript};
use crate::cli::process::exit_error::{ExitError, failure, print_notice, print_output};
use crate::cli::process::ready_notice::{ReadyNotifier, ServingInfo};
use crate::cli::settings::shared_options::{Common, Person, Ready};
use crate::cli::settings::value_parsers::room;

const PROGRAM: &str = "chat tail";

/// How often the outage is reported again while no node answers.
const OUTAGE_REPEAT: Duration = Duration::from_secs(60);

/// The longest pause before a page is requested again that the node has refused for its rate limit.
const RETRY_MAX: Duration = Duration::from_secs(1);

/// Print a room's newest messages
#[derive(Debug, Args)]
pub struct Tail {
    #[command(flatten)]
    pub person: Person,
    /// Read as the app whose token is in this file (see `chat app create --read`)
    #[arg(long, value_name = "FILE", conflicts_with = "name")]
    pub token_file: Option<PathBuf>,
    /// The room; `@name` for the conversation with a person
    #[arg(long, value_name = "ROOM", value_parser = room)]
    pub room: RoomRef,
    /// Print one JSON object per line, as in the protocol
    #[arg(long)]
    pub json: bool,
    /// Number of messages
    #[arg(short = 'n', long, value_name = "COUNT", default_value_t = 50)]
    pub lines: usize,
    /// Keep printing new messages, and as text also the state of alerts and pages; switch to another node if the current one fails
    #[arg(short = 'f', long)]
    pub follow: bool,
    #[command(flatten)]
    pub ready: Ready,
    #[command(flatten)]
    pub common: Common,
}

/// Which messages to print, and how.
pub(crate) struct Wanted {
    pub room: RoomRef,
    pub lines: usize,
    pub follow: bool,
    pub json: bool,
}

pub(crate) async fn run(args: &Tail, ready: ReadyNotifier) -> Result<(), ExitError> {
    let sign_in = match &args.token_file {
        Some(file) => SignIn::App(file.clone()),
        None => SignIn::Brief,
    };
    let mut script = ScriptClient::connect(PROGRAM, &args.person, sign_in).await?;
    script.outlast_restart().await?;
    let wanted = Wanted {
        room: args.room.clone(),
        lines: args.lines,
        follow: args.follow,
        json: args.json,
    };
    print_room(script, &wanted, ready).await
}

/// Prints the messages, and closes the connection.
pub(crate) async fn print_room(
    mut script: ScriptClient,
    args: &Wanted,
    ready: ReadyNotifier,
) -> Result<(), ExitError> {
    script.warn_of_unfit_server();
    let mut new_room = None;
    // Checks first whether the room exists, because joining would create a missing room.
    let (lookup, team) = script
        .ask_both(existence_request(&args.room), request::Team {})
        .await?;
    if !args.room.is_direct() && !shows_existence(&lookup) {
        let may_create = args.follow
            && (script.is_open_chat
                || !recipient::is_unknown_public_room(&mut script, &args.room).await?);
        if !may_create {
            let meant = script.suggest_room(&args.room).await;
            return Err(failure(format!("there is no room {}{meant}", args.room)));
        }
        new_room = script.new_room_notice(&args.room).await;
    }
    let public_url = team.ok().and_then(|team| team.url);
    let limit = args.lines.clamp(1, HISTORY_MAX);
    script
        .client
        .join(args.room.clone(), Some(limit))
        .map_err(failure)?;
    let mut output = TailPrinter::new(args.json, public_url);
    let mut dedup = TailDedup::default();
    let mut name = args.room.clone();
    let (backlog, live) = load_backlog(&mut script, args.lines, &mut name, &mut dedup).await?;
    // The notice waits for the join, because not everybody may create a room.
    if let Some(notice) = new_room {
        print_notice(PROGRAM, &notice);
    }
    let mut reader_gone = !output.print(&dedup.unprinted(backlog))?;
    if args.follow {
        output.watch_pages(&script)?;
        ready.notify(&ServingInfo {
            program: PROGRAM,
            ..ServingInfo::default()
        })?;
        for message in live {
            let messages = dedup.take_live(message);
            reader_gone |= !output.print(&messages)?;
        }
        let mut outage = Outage::default();
        while !reader_gone && !script.stop.is_cancelled() {
            let event = match script.next_event().await {
                Ok(event) => event,
                // Ctrl-C is the normal way to end `--follow`.
                Err(_) if script.stop.is_cancelled() => break,
                Err(stop) => return Err(stop),
            };
            if let ClientEvent::Online { .. } = event {
                output.watch_pages(&script)?;
            }
            let changes = state_changes(&event, &name, &mut output.changes);
            let messages = new_messages(event, &mut name, &mut dedup, &mut outage)?;
            reader_gone = !output.print(&messages)? || !output.print_changes(&changes)?;
        }
    }
    script.client.close().await;
    Ok(())
}

/// Limits the reports of an outage to one per [`OUTAGE_REPEAT`], because connection attempts fail several times a
/// second.
#[derive(Debug, Default)]
struct Outage {
    reported_at: Option<Instant>,
}

impl Outage {
    /// Records a lost connection or a failed attempt to connect. Returns the line to print, or `None` if the outage was
    /// reported recently.
    fn report(&mut self, now: Instant, reason: &str) -> Option<String> {
        let line = match self.reported_at {
            None => format!("the connection is lost ({reason}); reconnecting"),
            Some(told) if now >= told + OUTAGE_REPEAT => {
                format!("no node answers yet ({reason}); still trying")
            }
            Some(_) => return None,
        };
        self.reported_at = Some(now);
        Some(line)
    }

    fn clear(&mut self) {
        self.reported_at = None;
    }
}

/// Returns the last `lines` messages in chronological order, and the live messages that arrived while these were
/// loading. Updates `name` from the node's answer, because the room has a new name if it has become private.
async fn load_backlog(
    script: &mut ScriptClient,
    lines: usize,
    name: &mut RoomRef,
    dedup: &mut TailDedup,
) -> Result<(Vec<Message>, Vec<Message>), ExitError> {
    let mut backlog: Option<Vec<Message>> = None;
    let mut live: Vec<Message> = Vec::new();
    let mut more = true;
    let mut asked = None;
    loop {
        if let Some(messages) = &mut backlog {
            let missing = lines.saturating_sub(messages.len());
            if missing == 0 || !more {
                messages.drain(..messages.len().saturating_sub(lines));
                return Ok((std::mem::take(messages), live));
            }
            if let (None, Some(oldest)) = (asked, messages.first()) {
                let before = HistoryRange::Before(oldest.ts);
                let question = history_request(name, before, missing.min(HISTORY_MAX));
                asked = Some(script.client.ask(question).map_err(failure)?);
            }
        }
        match script.next_event().await? {
            ClientEvent::Unanswered { re } if asked == Some(re) => asked = None,
            ClientEvent::Frame(response) => match (response.frame, &mut backlog) {
                // This is always the room to print, because the script joins no other room.
                (ServerFrame::Room(room), None) => {
                    *name = RoomRef::parse(&room.room).unwrap_or_else(|_| name.clone());
                    dedup.start_at(room.since);
                    more = room.more;
                    backlog = Some(room.messages);
                }
                // The client requests the `history` of a direct conversation instead of joining it, so there is no
                // `room` answer.
                (ServerFrame::History(page), None) if is_tailed_room(name, &page.room) => {
                    dedup.start_at(page.since.unwrap_or_default());
                    more = page.more;
                    backlog = Some(page.messages);
                }
                (ServerFrame::History(mut page), Some(messages)) => {
                    if is_answer(response.re.as_ref(), asked) {
                        asked = None;
                        more = page.more && !page.messages.is_empty();
                        page.messages.append(messages);
                        *messages = page.messages;
                    } else if is_tailed_room(name, &page.room) {
                        live.append(&mut page.messages);
                    }
                }
                // This frame answers the repeated `join` after a reconnect, so its messages are newer than those in the
                // backlog.
                (ServerFrame::Room(mut room), Some(_)) if is_tailed_room(name, &room.room) => {
                    live.append(&mut room.messages);
                }
                (ServerFrame::NewMessage(message), _) if is_tailed_room(name, &message.room) => {
                    live.push(message);
                }
                (ServerFrame::Error(error), _) if is_answer(response.re.as_ref(), asked) => {
                    if error.code != ErrorCode::RateLimited {
                        return Err(failure(format!("{name} cannot be read: {}", error.message)));
                    }
                    let wait = error
                        .retry_after_ms
                        .map_or(RETRY_MAX, Duration::from_millis);
                    tokio::time::sleep(wait.min(RETRY_MAX)).await;
                    asked = None;
                }
                _ => {}
            },
            _ => {}
        }
    }
}

/// Returns the changes of alerts and pages that an event brings.
fn state_changes(
    event: &ClientEvent,
    name: &RoomRef,
    changes: &mut StateChanges,
) -> Vec<StateChange> {
    let ClientEvent::Frame(response) = event else {
        return Vec::new();
    };
    let (messages, updates) = match &response.frame {
        ServerFrame::MessageUpdate(update) => (&[][..], std::slice::from_ref(update)),
        ServerFrame::Room(room) => (&room.messages[..], &room.updates[..]),
        ServerFrame::History(page) => (&page.messages[..], &page.updates[..]),
        frame => {
            let answer = frame.clone().into_answer::<answer::UrgentMessages>();
            let pages = answer.iter().flat_map(|answer| &answer.messages);
            return pages
                .filter(|page| is_tailed_room(name, &page.room))
                .filter_map(|page| changes.take_page(page, now()))
                .collect();
        }
    };
    let mut found = Vec::new();
    for message in messages {
        found.extend(changes.take_repeated(message));
    }
    for update in updates {
        found.extend(changes.take_update(update));
    }
    found
}

/// Returns the messages to print after an event.
fn new_messages(
    event: ClientEvent,
    name: &mut RoomRef,
    dedup: &mut TailDedup,
    outage: &mut Outage,
) -> Result<Vec<Message>, ExitError> {
    Ok(match event {
        ClientEvent::Frame(response) => match response.frame {
            ServerFrame::NewMessage(m) if is_tailed_room(name, &m.room) => dedup.take_live(m),
            ServerFrame::Room(room) if is_tailed_room(name, &room.room) => dedup.take_rejoin(*room),
            ServerFrame::History(page) if is_tailed_room(name, &page.room) => dedup.take_page(page),
            ServerFrame::MessageUpdate(update) if is_tailed_room(name, &update.room) => {
                dedup.take_update(&update);
                Vec::new()
            }
            ServerFrame::Gap(gap) if is_tailed_room(name, &gap.room) => {
                dedup.take_gap(&gap);
                Vec::new()
            }
            ServerFrame::Expelled { room, now } if is_tailed_room(name, &room) => {
                match now.map(|now| RoomRef::parse(&now)) {
                    Some(Ok(now)) => *name = now,
                    _ => return Err(failure(format!("you are not in {room} any more"))),
                }
                Vec::new()
            }
            _ => Vec::new(),
        },
        ClientEvent::Offline { reason, .. } => {
            if let Some(line) = outage.report(Instant::now(), &reason) {
                print_notice(PROGRAM, &line);
            }
            Vec::new()
        }
        ClientEvent::Online {
            session, address, ..
        } => {
            outage.clear();
            print_notice(
                PROGRAM,
                &format!("going on at {} ({address})", session.node),
            );
            Vec::new()
        }
        _ => Vec::new(),
    })
}

/// Prints messages to standard output.
struct TailPrinter {
    /// Formats the messages as lines for people. `None` if the output is JSON.
    transcript: Option<Transcript>,
    /// The web app's present address. A link to a file may begin with a former one.
    public_url: Option<String>,
    local_zone: LocalZone,
    zone: TimeZone,
    changes: StateChanges,
}

impl TailPrinter {
    fn new(json: bool, public_url: Option<String>) -> TailPrinter {
        let out = std::io::stdout().as_fd().try_clone_to_owned();
        let out = out.and_then(|out| File::from(out).metadata());
        let transcript = Transcript::new(out.is_ok_and(|out| out.is_file()));
        TailPrinter {
            transcript: (!json).then_some(transcript),
            public_url,
            local_zone: LocalZone::new(),
            zone: TimeZone::UTC,
            changes: StateChanges::new(now()),
        }
    }

    /// After this request, a node reports each change of a page. It refuses an app, which then sees none.
    fn watch_pages(&self, script: &ScriptClient) -> Result<(), ExitError> {
        if self.transcript.is_some() {
            let request = request::UrgentMessages::default();
            script.client.ask(request).map_err(failure)?;
        }
        Ok(())
    }

    /// Prints messages. Returns false when the reader has closed the pipe, as `head` does.
    fn print(&mut self, messages: &[Message]) -> Result<bool, ExitError> {
        if messages.is_empty() {
            return Ok(true);
        }
        let now = self.local_time();
        let Some(transcript) = &mut self.transcript else {
            return print_output(&String::from_iter(
                messages.iter().map(message_format::json_line),
            ));
        };
        let mut text = String::new();
        for message in messages {
            self.changes.note_printed(message);
            let message = with_public_url(message, self.public_url.as_deref());
            text += &transcript.format_message(&message, &now);
        }
        print_output(&text)
    }

    /// Like [`TailPrinter::print`]. JSON has only new messages, because programs act on each line.
    fn print_changes(&mut self, changes: &[StateChange]) -> Result<bool, ExitError> {
        if changes.is_empty() {
            return Ok(true);
        }
        let now = self.local_time();
        let Some(transcript) = &mut self.transcript else {
            return Ok(true);
        };
        let lines = changes.iter().map(|change| {
            let text = format!("{} ({})", change.text, change.note);
            transcript.format_line(change.ts, &change.from, &text, &now)
        });
        print_output(&String::from_iter(lines))
    }

    fn local_time(&mut self) -> ZonedDateTime {
        if let Some(zone) = self.local_zone.take_change() {
            self.zone = zone;
        }
        Timestamp::now().to_zoned_datetime(self.zone.clone())
    }
}

fn with_public_url(message: &Message, public_url: Option<&str>) -> Message {
    let mut message = message.clone();
    if let (Some(text), Some(public_url), Some(id)) = (
        &mut message.text,
        public_url,
        FileMessage::parse(message.id.as_str()),
    ) {
        *text = id.with_address(text, public_url);
    }
    message
}

fn history_request(room: &RoomRef, range: HistoryRange, limit: usize) -> ClientFrame {
    ClientFrame::History {
        room: room.clone(),
        range,
        limit: Some(limit),
    }
}

/// Returns whether a frame belongs to the printed room. User names are compared as the nodes compare them, for example
/// without regard to capital letters.
fn is_tailed_room(name: &RoomRef, room: &str) -> bool {
    match (name, RoomRef::parse(room)) {
        (RoomRef::Direct(ours), Ok(RoomRef::Direct(theirs))) => ours.key() == theirs.key(),
        (ours, Ok(theirs)) => *ours == theirs,
        (_, Err(_)) => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_outage_is_reported_at_once_and_then_once_a_minute() {
        let mut outage = Outage::default();
        let start = Instant::now();
        let told: Vec<String> = (0..130)
            .filter_map(|second| outage.report(start + Duration::from_secs(second), "refused"))
            .collect();
        assert_eq!(
            told,
            [
                "the connection is lost (refused); reconnecting",
                "no node answers yet (refused); still trying",
                "no node answers yet (refused); still trying",
            ]
        );
        outage.clear();
        assert!(outage.report(start, "closed").is_some(), "another one");
    }
}
