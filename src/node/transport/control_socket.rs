//! A Unix socket in the data folder, with which the person who runs the node manages users, for example with the
//! command `chat user role`. Requests on this socket need no password, because only the folder's owner can open it.
//!
//! A client sends requests as lines of JSON, and gets one line as the answer to each: either the requests of the
//! client protocol whose rows allow a shell, or those of [`chat_protocol::control`].

use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use chat_common::socket_path::SocketPath;
use chat_common::spawn::SpawnBoxed;
use chat_protocol::accounts::UserRef;
use chat_protocol::control::{ClaimObstacles, ControlAnswer, ControlRequest, REQUEST_BYTES_MAX};
use chat_protocol::files::DEFAULT_WEB_URL;
use chat_protocol::{ErrorCode, Refusal, Response};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{UnixListener, UnixStream};
use tokio::time::{sleep, timeout};

use crate::dispatch::files::export;
use crate::dispatch::{self, imported_people, team_export};
use crate::files::FileImport;
use crate::jobs::forwarding::{self, Problems};
use crate::jobs::import::{self, ImportState, undo};
use crate::shared::Shared;
use crate::stats;

/// The name of the socket's file in the node's data folder.
pub const FILE_NAME: &str = "control.sock";

/// Maximum time for a client to send a request and get the answer.
const REQUEST_MAX: Duration = Duration::from_secs(60);

/// Pause after a failed `accept`, for example because the process has no file descriptor left.
const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

/// Opens the socket in the data folder. Replaces a socket file that an earlier run has left behind.
///
/// # Errors
/// The system's error, for example if the folder's file system has no sockets.
pub fn bind(folder: &Path) -> io::Result<UnixListener> {
    let path = folder.join(FILE_NAME);
    if let Err(error) = std::fs::remove_file(&path)
        && error.kind() != io::ErrorKind::NotFound
    {
        return Err(error);
    }
    let listener = UnixListener::bind(SocketPath::new(folder, FILE_NAME)?.as_path())?;
    std::fs::set_permissions(&path, std::fs::Permissions::from_mode(0o600))?;
    Ok(listener)
}

/// Answers requests until the node stops.
pub async fn run(shared: Arc<Shared>, listener: UnixListener, problems: Problems) {
    loop {
        let accepted = tokio::select! {
            () = shared.stop.cancelled() => return,
            accepted = listener.accept() => accepted,
        };
        let Ok((stream, _)) = accepted else {
            sleep(ACCEPT_PAUSE).await;
            continue;
        };
        if is_own_user(&stream) {
            let connection = ControlConnection {
                shared: Arc::clone(&shared),
                problems: problems.clone(),
                import: ImportState::default(),
                file: FileImport::default(),
            };
            shared.tasks.spawn_boxed(async move {
                if let Err(error) = connection.serve(stream).await {
                    tracing::debug!(%error, "a request on the control socket got no answer");
                }
            });
        }
    }
}

/// Returns whether the client runs as the same OS user as the node, or as root. The socket file's permissions alone are
/// not enough: [`bind`] can set them only after it has created the socket, which leaves a brief window for other OS
/// users.
fn is_own_user(stream: &UnixStream) -> bool {
    let own = nix::unistd::geteuid().as_raw();
    stream
        .peer_cred()
        .is_ok_and(|client| client.uid() == own || client.uid() == 0)
}

struct ControlConnection {
    shared: Arc<Shared>,
    problems: Problems,
    import: ImportState,
    file: FileImport,
}

impl ControlConnection {
    /// Answers requests until the client closes the connection or the node stops.
    async fn serve(mut self, stream: UnixStream) -> io::Result<()> {
        let (reader, mut writer) = stream.into_split();
        let mut reader = BufReader::new(reader);
        loop {
            let mut line = String::new();
            let mut limited = (&mut reader).take(REQUEST_BYTES_MAX as u64);
            let reading = timeout(REQUEST_MAX, limited.read_line(&mut line));
            let read = self.shared.stop.run_until_cancelled(reading).await;
            if read.unwrap_or(Ok(Ok(0)))?? == 0 {
                return Ok(());
            }
            let answering = async { writer.write_all(&self.answer(&line).await?).await };
            timeout(REQUEST_MAX, answering).await??;
        }
    }

    async fn answer(&mut self, line: &str) -> io::Result<Vec<u8>> {
        if !line.starts_with(r#"{"control":"#) {
            let answer = dispatch::handle_at_shell(&self.shared, line).await;
            return Ok(answer.frames.iter().flat_map(Response::encode).collect());
        }
        let answer = match serde_json::from_str(line) {
            Ok(request) => self
                .execute(request)
                .await
                .map_err(|refusal| refusal.message),
            Err(error) => Err(format!(
                "the node cannot read the request; does it run the same version? {error}"
            )),
        };
        let answer = answer.unwrap_or_else(|message| ControlAnswer::Refused { message });
        let mut bytes = serde_json::to_vec(&answer)?;
        bytes.push(b'\n');
        Ok(bytes)
    }

    async fn execute(&mut self, request: ControlRequest) -> Result<ControlAnswer, Refusal> {
        let shared = &self.shared;
        if request != ControlRequest::Checkup {
            shared.wait_until_current().await?;
        }
        Ok(match request {
            ControlRequest::Checkup => {
                ControlAnswer::Checkup(Box::new(stats::checkup(shared).await))
            }
            ControlRequest::ImportPeople { people, dry_run } => {
                let log = self.import.log()?;
                ControlAnswer::Imported(
                    self.import
                        .lists
                        .add_people(shared, people, &log, dry_run)
                        .await?,
                )
            }
            ControlRequest::FindRooms { channels } => ControlAnswer::FoundRooms {
                rooms: imported_people::find_rooms(shared, &channels),
            },
            ControlRequest::UsedRooms { rooms } => ControlAnswer::UsedRooms {
                rooms: imported_people::used_rooms(shared, rooms).await?,
            },
            ControlRequest::ImportRooms { rooms, dry_run } => {
                let log = self.import.log()?;
                self.import
                    .lists
                    .add_rooms(shared, rooms, &log, dry_run)
                    .await?;
                ControlAnswer::Done
            }
            ControlRequest::ImportProfiles { profiles, dry_run } => {
                let log = self.import.log()?;
                self.import
                    .lists
                    .add_profiles(shared, profiles, &log, dry_run)
                    .await?;
                ControlAnswer::Done
            }
            ControlRequest::SettleImport {
                has_messages,
                dry_run,
            } => self.import.settle(shared, has_messages, dry_run).await?,
            ControlRequest::ImportEvents { events, dry_run } => {
                ControlAnswer::Imported(self.import.store(shared, events, dry_run).await?)
            }
            ControlRequest::FindImported { ids } => ControlAnswer::Found {
                rooms: import::find(shared, ids).await?,
            },
            ControlRequest::CurrentRun => ControlAnswer::CurrentRun {
                run: self.import.run(),
            },
            ControlRequest::ImportRuns => ControlAnswer::ImportRuns {
                runs: undo::runs(shared).await?,
            },
            ControlRequest::UndoImport { run, dry_run } => {
                ControlAnswer::Undone(undo::begin(shared, &run, dry_run).await?)
            }
            ControlRequest::ContinueUndo => {
                if undo::proceed(shared).await? {
                    ControlAnswer::Undoing
                } else {
                    ControlAnswer::Done
                }
            }
            ControlRequest::FileRules => ControlAnswer::FileRules {
                max: shared.files.settings().max,
                page: shared
                    .public_url()
                    .map_or(DEFAULT_WEB_URL.to_owned(), |url| url.to_string()),
            },
            ControlRequest::ImportFile {
                file,
                offset,
                bytes,
            } => {
                let file = import::stored_key(shared, file).await?;
                self.file.take(&shared.files, file, offset, bytes).await?
            }
            request => return self.hand_over(request).await,
        })
    }

    /// Executes the requests that decide who gets the imported history.
    async fn hand_over(&self, request: ControlRequest) -> Result<ControlAnswer, Refusal> {
        let shared = &self.shared;
        Ok(match request {
            ControlRequest::ClosableRooms { channels } => ControlAnswer::ClosableRooms {
                rooms: imported_people::closable_rooms(shared, &channels),
            },
            ControlRequest::ImportedPeople => ControlAnswer::ImportedPeople {
                people: imported_people::imported_people(shared),
            },
            ControlRequest::Claim { person, by, days } => {
                let person = UserRef::parse(&person)?;
                let by = by.as_deref().map(UserRef::parse).transpose()?;
                imported_people::claim(shared, &person, by.as_ref(), days.unwrap_or(1)).await?
            }
            ControlRequest::UndoClaim { person } => {
                imported_people::undo_claim(shared, &UserRef::parse(&person)?).await?
            }
            ControlRequest::ClaimObstacles => ControlAnswer::ClaimObstacles(ClaimObstacles {
                external: shared
                    .check_external_possible()
                    .err()
                    .map(|refusal| refusal.message),
                mail: shared
                    .check_claims_mailable()
                    .err()
                    .map(|refusal| refusal.message),
            }),
            ControlRequest::MailClaim { to, ticket } => {
                shared.mail_claim(&to, ticket).await?;
                ControlAnswer::Done
            }
            request => return self.administrate(request).await,
        })
    }

    /// Executes the requests that are not about imports.
    async fn administrate(&self, request: ControlRequest) -> Result<ControlAnswer, Refusal> {
        let shared = &self.shared;
        Ok(match request {
            ControlRequest::OwnerLink => ControlAnswer::Ticket {
                ticket: dispatch::owner_link(shared).await?,
            },
            ControlRequest::Forward {
                name,
                room,
                url,
                word,
                allow,
            } => ControlAnswer::Forwarding {
                secret: forwarding::create(shared, name, room, url, word, allow).await?,
            },
            ControlRequest::EndForward { name } => {
                forwarding::end(shared, name).await?;
                ControlAnswer::Done
            }
            ControlRequest::Forwards => ControlAnswer::Forwards {
                forwards: forwarding::list(shared, &self.problems),
            },
            ControlRequest::BeginExport => {
                ControlAnswer::ExportedTeam(team_export::begin(shared).await?)
            }
            ControlRequest::ExportMessages { rooms, after } => {
                ControlAnswer::ExportedPage(team_export::page(shared, rooms, after).await?)
            }
            ControlRequest::OpenRooms => export::open_rooms(shared).await?,
            ControlRequest::Messages { room, after } => {
                export::messages(shared, room, after).await?
            }
            ControlRequest::SignOns => ControlAnswer::SignOns {
                links: dispatch::sign_on_links(shared),
            },
            ControlRequest::Unlink { user } => {
                dispatch::unlink(shared, &UserRef::parse(&user)?).await?;
                ControlAnswer::Unlinked { user }
            }
            ControlRequest::MoveIssuer { from, to } => {
                dispatch::move_issuer(shared, &from, &to).await?
            }
            ControlRequest::EndAccess { dry_run } => {
                ControlAnswer::AccessEnded(dispatch::end_everybodys(shared, dry_run).await?)
            }
            ControlRequest::ConfirmTime { time } => {
                shared.confirm_time(time)?;
                ControlAnswer::Done
            }
            ControlRequest::TestMail { to } => {
                shared.send_test_mail(&to).await?;
                ControlAnswer::Done
            }
            _ => {
                return Err(Refusal::new(
                    ErrorCode::Internal,
                    "this request is about imports",
                ));
            }
        })
    }
}
