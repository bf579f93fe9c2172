//! The task of one connection: it moves bytes between the socket and the translator, and frames between the translator
//! and the session.

use std::future::poll_fn;
use std::io;
use std::mem::MaybeUninit;
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::task::{Poll, ready};
use std::time::{Duration, Instant};

use chat_gateway::switchboard::outbox::BrowserOutbox;
use chat_gateway::switchboard::{BrowserSession, RequestError, now};
use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt, ReadBuf};
use tokio::time::{sleep, sleep_until, timeout};

use super::translator::{Now, Peer, Shared, Translator};

/// Bytes that are read from the socket at a time, into the stack.
const READ_BYTES: usize = 16 * 1024;

/// Bytes of frames that are translated for one write.
const FRAME_BYTES: usize = 32 * 1024;

/// How long a client may take to receive the last lines.
const CLOSE_DEADLINE: Duration = Duration::from_secs(1);

pub trait Socket: AsyncRead + AsyncWrite + Unpin + Send {}

impl<S: AsyncRead + AsyncWrite + Unpin + Send> Socket for S {}

/// Serves a client until either side ends the connection.
pub async fn serve(
    shared: &Arc<Shared>,
    socket: &mut dyn Socket,
    session: BrowserSession,
    peer: Peer,
) {
    let random = ulid::Ulid::generate().random() as u64;
    let mut translator = Translator::new(Arc::clone(shared), peer, random, read_clocks());
    exchange(shared, socket, &session, &mut translator).await;
    drop(session);
    // Closing a socket with unread bytes resets the connection, and the client might lose the last lines.
    let closing = async {
        socket.shutdown().await?;
        while read(socket, |_| {}).await? > 0 {}
        io::Result::Ok(())
    };
    let _ = timeout(CLOSE_DEADLINE, closing).await;
}

/// The commands that a client has sent are carried out even if it has gone meanwhile, as a script does at once.
async fn exchange(
    shared: &Shared,
    socket: &mut dyn Socket,
    session: &BrowserSession,
    translator: &mut Translator,
) {
    let outbox = &*session.outbox;
    let mut timer = pin!(sleep_until(translator.deadline().into()));
    let mut can_read = true;
    let mut can_write = true;
    loop {
        let has_more = translate(shared, session, translator);
        let lines = translator.output().take();
        if can_write && !lines.is_empty() {
            can_write = write(socket, lines, outbox).await.is_ok();
        }
        if translator.is_closed() {
            return;
        }
        if has_more {
            tokio::task::coop::consume_budget().await;
            continue;
        }
        if !can_read && !translator.is_waiting() {
            return;
        }
        let deadline = translator.deadline().into();
        if timer.deadline() != deadline {
            timer.as_mut().reset(deadline);
        }
        tokio::select! {
            biased;
            bytes = read(socket, |bytes| translator.receive(bytes)), if can_read && translator.wants_input() => {
                can_read = matches!(bytes, Ok(1..));
            }
            () = outbox.changed.notified() => {}
            () = timer.as_mut() => {}
        }
    }
}

/// Lets the translator handle what has come. Returns whether it has more to do after its output is written.
fn translate(shared: &Shared, session: &BrowserSession, translator: &mut Translator) -> bool {
    translator.tick(read_clocks());
    translator.set_link_lost(shared.is_link_lost.load(Relaxed));
    let taken = session.outbox.take(FRAME_BYTES);
    let bytes: usize = taken.frames.iter().map(|frame| frame.len()).sum();
    // A message's line is shorter than its frame.
    translator.output().reserve(bytes.min(FRAME_BYTES));
    for parsed in shared.frames.parse(taken.frames) {
        translator.handle_frame(&parsed);
    }
    if taken.ended {
        translator.close("The session has ended");
    }
    let is_done = translator.run();
    let requests = translator.requests();
    // After `Busy`, the outbox signals when to try again.
    while requests
        .pop_front_if(|json| session.request(json) != Err(RequestError::Busy))
        .is_some()
    {}
    bytes >= FRAME_BYTES || !is_done
}

/// Reads without a buffer of the connection, so that an idle one has none.
fn read(
    socket: &mut dyn Socket,
    mut take: impl FnMut(&[u8]),
) -> impl Future<Output = io::Result<usize>> {
    poll_fn(move |context| {
        let mut bytes = [MaybeUninit::uninit(); READ_BYTES];
        let mut buffer = ReadBuf::uninit(&mut bytes);
        ready!(Pin::new(&mut *socket).poll_read(context, &mut buffer))?;
        take(buffer.filled());
        Poll::Ready(Ok(buffer.filled().len()))
    })
}

/// Writes the lines. While the client does not read, its outbox fills, and a `gap` follows.
async fn write(socket: &mut dyn Socket, lines: String, outbox: &BrowserOutbox) -> io::Result<()> {
    let mut writing = pin!(async {
        socket.write_all(lines.as_bytes()).await?;
        socket.flush().await
    });
    if let Poll::Ready(written) =
        poll_fn(|context| Poll::Ready(writing.as_mut().poll(context))).await
    {
        return written;
    }
    let ended = Box::pin(async {
        while !outbox.has_ended() {
            outbox.changed.notified().await;
        }
        sleep(CLOSE_DEADLINE).await;
    });
    let written = tokio::select! {
        written = writing => written,
        () = ended => Err(io::ErrorKind::TimedOut.into()),
    };
    // The wait may have used up the signal of new frames.
    outbox.changed.notify_one();
    written
}

fn read_clocks() -> Now {
    let instant = Instant::now();
    let ts = now();
    Now { instant, ts }
}
