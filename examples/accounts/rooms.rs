//! Measures what private rooms cost: their members, outsiders, and people who use only open rooms.

use std::path::Path;
use std::time::{Duration, Instant};

use serde_json::json;

use crate::harness::{BoxError, Client, Node, TURNS, median, sibling_program};
use crate::sessions::session_kib;

/// The example compares an open room with a private room. Each has this number of people.
const ROOM_PEOPLE: usize = 100;

/// Two managers fill the private room, because the node allows one user only about 100 membership changes a day. The
/// first manager adds the users whose index is below this number, and the second adds the rest.
const ADDED_BY_ONE: usize = 60;

/// In each repetition of the comparison, the open room and the private room each get this many messages.
const ROOM_MESSAGES: usize = 2_000;

/// In each repetition, a non-member sends this many requests about a private room, and the same number about a room
/// that does not exist.
const QUESTIONS: u32 = 4_000;

/// In each turn of the comparison with another program, a user reads this many pages of 50 messages.
const PAGES: u32 = 2_000;

pub async fn measure_rooms(folder: &Path) -> Result<(), BoxError> {
    let node = Node::start(folder, "rooms")?;
    let mut people = Vec::new();
    for number in 0..ROOM_PEOPLE {
        let mut client = Client::connect(node.address, false).await?;
        client.sign_in(&format!("user{number}")).await?;
        people.push(client);
    }
    let create = json!({"type": "create", "room": "&private"});
    people[0].request(create, "room").await?;
    for number in 1..ROOM_PEOPLE {
        let (adder, manager) = match number {
            1..ADDED_BY_ONE => (0, number == 1),
            _ => (1, false),
        };
        let user = format!("user{number}");
        let mut add = json!({"type": "member", "room": "&private", "user": user, "on": true});
        if manager {
            add["manager"] = json!(true);
        }
        people[adder].request(add, "ok").await?;
        people[number].join("&private").await?;
    }
    for client in &mut people {
        client.join("open").await?;
    }
    let mut sender = people.remove(0);
    // The other clients read all their messages, so that the node never waits for them.
    let readers: Vec<_> = people
        .into_iter()
        .map(|client| tokio::spawn(client.read_all()))
        .collect();
    let mut ratios = Vec::new();
    for _ in 0..TURNS {
        let open = cpu_per_message(&node, &mut sender, "open").await?;
        let private = cpu_per_message(&node, &mut sender, "&private").await?;
        ratios.push((private.as_secs_f64() / open.as_secs_f64(), open, private));
    }
    let (ratio, open, private) = median(ratios);
    println!(
        "a message to {ROOM_PEOPLE} people: {open:.0?} of processor time in an open room, {private:.0?} in a private \
         one, {ratio:.2} times (median of {TURNS} turns)"
    );
    readers.iter().for_each(tokio::task::JoinHandle::abort);
    Ok(())
}

/// Compares the response times that a non-member gets for a private room and for a room that does not exist. The two
/// kinds of request alternate, so that other programs on this machine slow down both equally.
pub async fn measure_hidden_rooms(folder: &Path) -> Result<(), BoxError> {
    let node = Node::start(folder, "hidden-rooms")?;
    let mut alice = Client::connect(node.address, false).await?;
    alice.sign_in("alice").await?;
    let create = json!({"type": "create", "room": "&leads"});
    alice.request(create, "room").await?;
    for _ in 0..100 {
        alice.say("&leads").await?;
    }
    let mut mallory = Client::connect(node.address, false).await?;
    mallory.sign_in("mallory").await?;
    for question in ["join", "history", "who"] {
        let mut ratios = Vec::new();
        for _ in 0..TURNS {
            let mut private = Vec::new();
            let mut missing = Vec::new();
            for _ in 0..QUESTIONS {
                for (room, times) in [("&leads", &mut private), ("&other", &mut missing)] {
                    let asked = Instant::now();
                    let request = json!({"type": question, "room": room});
                    mallory.request(request, "error").await?;
                    times.push(asked.elapsed());
                }
            }
            for times in [&mut private, &mut missing] {
                times.sort_unstable();
            }
            let private = private[private.len() / 2];
            let missing = missing[missing.len() / 2];
            ratios.push((
                private.as_secs_f64() / missing.as_secs_f64(),
                private,
                missing,
            ));
        }
        let (ratio, private, missing) = median(ratios);
        println!(
            "{question} by an outsider: {private:.1?} for a private room, {missing:.1?} for a missing one, {ratio:.3} \
             times (median of {TURNS} turns)"
        );
    }
    Ok(())
}

/// Compares sending, reading and memory in an open room with those of the program `earlier`, another `chat-node`.
pub async fn compare_open_rooms(folder: &Path, earlier: &Path) -> Result<(), BoxError> {
    let programs = [earlier.to_owned(), sibling_program("chat-node")?];
    let mut rooms = Vec::new();
    let mut kib = Vec::new();
    for (number, program) in programs.iter().enumerate() {
        let idle = Node::start_program(program, folder, &format!("idle{number}"))?;
        kib.push(session_kib(idle, false).await?);
        let node = Node::start_program(program, folder, &format!("open{number}"))?;
        let sender = fill_open_room(&node).await?;
        rooms.push((node, sender));
    }
    println!(
        "an idle session: {:.2} KiB earlier, {:.2} now",
        kib[0], kib[1]
    );
    let mut sending = Vec::new();
    let mut reading = Vec::new();
    for _ in 0..TURNS {
        let mut message = Vec::new();
        let mut page = Vec::new();
        for (node, sender) in &mut rooms {
            message.push(cpu_per_message(node, sender, "open").await?);
            page.push(cpu_per_page(node, sender).await?);
        }
        for (turns, times) in [(&mut sending, message), (&mut reading, page)] {
            turns.push((times[1].div_duration_f64(times[0]), times[0], times[1]));
        }
    }
    for (what, turns) in [("a message", sending), ("a page of history", reading)] {
        let (ratio, earlier, now) = median(turns);
        println!(
            "{what} in an open room: {earlier:.0?} of processor time earlier, {now:.0?} now, {ratio:.2} times (median \
             of {TURNS} turns)"
        );
    }
    Ok(())
}

/// Lets people join the room `open`. Returns one of them; the others read until the node ends.
async fn fill_open_room(node: &Node) -> Result<Client, BoxError> {
    let join = async |number: usize| -> Result<Client, BoxError> {
        let mut client = Client::connect(node.address, false).await?;
        client.sign_in(&format!("user{number}")).await?;
        client.join("open").await?;
        Ok(client)
    };
    for number in 1..ROOM_PEOPLE {
        tokio::spawn(join(number).await?.read_all());
    }
    join(0).await
}

async fn cpu_per_page(node: &Node, reader: &mut Client) -> Result<Duration, BoxError> {
    let before = node.cpu_time()?;
    for _ in 0..PAGES {
        let request = json!({"type": "history", "room": "open", "limit": 50});
        reader.request(request, "history").await?;
    }
    Ok((node.cpu_time()? - before) / PAGES)
}

async fn cpu_per_message(
    node: &Node,
    sender: &mut Client,
    room: &str,
) -> Result<Duration, BoxError> {
    let before = node.cpu_time()?;
    for _ in 0..ROOM_MESSAGES {
        sender.say(room).await?;
    }
    Ok((node.cpu_time()? - before) / u32::try_from(ROOM_MESSAGES)?)
}
