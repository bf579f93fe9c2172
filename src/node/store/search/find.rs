//! Runs a search. The index finds candidate messages, newest first. Each candidate is then read from the log and
//! checked against the query again, so that a message that no longer matches is dropped even if its edit or deletion is
//! not indexed yet.

use std::cell::Cell;
use std::collections::HashSet;

use chat_markup::link_addresses;
use chat_protocol::UserName;
use chat_protocol::files::FileMessage;
use chat_protocol::server::Message;
use rusqlite::Connection;

use super::Scope;
use super::index_file::IndexError;
use super::indexer::TERM_CHARS_MIN;
use super::query::{Query, Term};
use super::row_ids::id_ranges;
use super::words::{self, words};
use crate::store::error::StoreError;
use crate::store::reading::current_message::{MESSAGE_COLUMNS, MESSAGE_JOINS, read_message};
use crate::store::reading::pagination::{Page, sort};
use crate::store::reading::reader::Reader;
use crate::store::tables::event_rows::StoredPosition;
use crate::store::tables::interner::Rid;

/// Maximum number of words to which a prefix such as `dep*` is expanded (`deploy OR depth OR …`). For an expanded
/// query, SQLite returns the newest matches at once. If more words begin with the prefix, the search uses SQLite's
/// prefix query, which first collects all matches. That is still fast enough, because each word of such a large set
/// occurs in few messages.
const PREFIX_WORDS_MAX: usize = 64;

/// Every link to a file has this word, so even an index that an older version has built finds the messages with files.
const FILE_LINK_WORD: &str = "files";

/// Every web address has one of these words.
const LINK_WORDS: [&str; 3] = ["http", "https", "www"];

/// The tag of each room in a query costs about as much as this many matches from other rooms. So a search first asks
/// without tags, and begins again with them once it has dropped that many matches.
const DROPPED_PER_TAG: usize = 2;

/// A search in fewer rooms than the first number always uses their tags, and one in more than the second never does.
const UNTAGGED_ROOMS_MIN: usize = 4;
const TAGGED_ROOMS_MAX: usize = 200;

/// Returns the newest messages in `scope` that match the query, up to `limit`. The limits of a history page
/// also apply: 200 messages or about 256 KiB.
pub(super) fn find(
    index: &Connection,
    log: &Reader,
    query: &Query,
    scope: &Scope,
    limit: usize,
) -> Result<Page, IndexError> {
    // An edit can move a message to the other range of row ids, so both are read in one snapshot.
    let _snapshot = index.unchecked_transaction()?;
    let rids = rids(log, scope)?;
    let Some(mut all) = conditions(index, query)? else {
        return Ok(Page::default());
    };
    let without = exclusions(index, query)?;
    let search = |all: &[String], dropped_max| {
        read_matches(
            index,
            log,
            query,
            &format!("({}){without}", all.join(" AND ")),
            |rid| is_in_scope(log, scope, &rids, rid),
            dropped_max,
            limit,
        )
    };
    let dropped_max = if rids.len() > TAGGED_ROOMS_MAX {
        usize::MAX
    } else {
        DROPPED_PER_TAG * rids.len()
    };
    if rids.len() >= UNTAGGED_ROOMS_MIN
        && !all.is_empty()
        && let Some(page) = search(&all, dropped_max)?
    {
        return Ok(page);
    }
    let Some(tags) = scope_condition(scope, &rids) else {
        return Ok(Page::default());
    };
    all.push(tags);
    Ok(search(&all, usize::MAX)?.unwrap_or_default())
}

/// Returns `None` if more than `dropped_max` matches are outside the scope.
fn read_matches(
    index: &Connection,
    log: &Reader,
    query: &Query,
    wanted: &str,
    is_in_scope: impl Fn(Rid) -> bool,
    dropped_max: usize,
    limit: usize,
) -> Result<Option<Page>, IndexError> {
    let dropped = Cell::new(0);
    let first = query.after.map_or(i64::MIN, |after| after.just_after().0);
    let last = query
        .before
        .map_or(i64::MAX, |before| before.0.saturating_sub(1));
    // SQLite returns each range's newest messages first without sorting, so the search ends once the page is full.
    let sql = "SELECT p.ts, p.oid, p.seq FROM docs CROSS JOIN places p ON p.id = docs.rowid
               WHERE docs MATCH ?1 AND docs.rowid BETWEEN ?2 AND ?3 AND p.ts BETWEEN ?4 AND ?5
               ORDER BY docs.rowid DESC";
    let mut select_seconds = index.prepare_cached(sql)?;
    let mut select_microseconds = index.prepare_cached(sql)?;
    let [seconds, microseconds] =
        id_ranges(first..=last).map(|ids| (wanted, *ids.start(), *ids.end(), first, last));
    let places = newest_first(
        select_seconds.query_map(seconds, |row| StoredPosition::read(row, 0))?,
        select_microseconds.query_map(microseconds, |row| StoredPosition::read(row, 0))?,
    );
    let messages = places.map(|place| {
        let found = current_message(log, place?)?;
        let found = found.filter(|(rid, message)| {
            let is_visible = is_in_scope(*rid);
            dropped.set(dropped.get() + usize::from(!is_visible));
            is_visible
                && has_author(query, message)
                && matches_query(query, message)
                && !is_excluded(query, message)
        });
        Ok::<_, IndexError>(found.map(|(_, message)| message))
    });
    let messages = messages.take_while(|_| dropped.get() <= dropped_max);
    let mut page = Page::fill(messages.filter_map(Result::transpose), limit.max(1))?;
    sort(&mut page.messages);
    page.messages.reverse();
    Ok((dropped.get() <= dropped_max).then_some(page))
}

/// Merges two lists that each have the newest message first. An error comes at once.
fn newest_first<Places: Iterator<Item = rusqlite::Result<StoredPosition>>>(
    one: Places,
    other: impl Iterator<Item = Places::Item>,
) -> impl Iterator<Item = Places::Item> {
    let mut one = one.peekable();
    let mut other = other.peekable();
    let time = |place: &Places::Item| place.as_ref().map_or(i64::MAX, |place| place.ts);
    std::iter::from_fn(move || {
        if one.peek().map(time) >= other.peek().map(time) {
            one.next()
        } else {
            other.next()
        }
    })
}

fn rids(log: &Reader, scope: &Scope) -> Result<HashSet<Rid>, StoreError> {
    let rids = scope.rooms.iter().map(|room| log.rid(room));
    rids.filter_map(Result::transpose).collect()
}

/// Returns the query's parts in the syntax of SQLite's full-text index; `None` if nothing can match it.
fn conditions(index: &Connection, query: &Query) -> Result<Option<Vec<String>>, IndexError> {
    let mut all = Vec::new();
    for term in &query.terms {
        match term_expression(index, term)? {
            Some(term) => all.push(term),
            None => return Ok(None),
        }
    }
    if query.needs_files {
        all.push(phrase(&[FILE_LINK_WORD.to_owned()]));
    }
    if query.needs_links {
        all.push(any_of(
            LINK_WORDS
                .into_iter()
                .map(|word| phrase(&[word.to_owned()])),
        ));
    }
    if !query.from.is_empty() {
        let imported = query.from_imported.iter().map(|(key, _)| key);
        let writers = query
            .from
            .iter()
            .chain(imported)
            .map(|key| words::writer_tag(key.as_str()));
        all.push(any_of(writers.map(|word| phrase(&[word]))));
    }
    Ok(Some(all))
}

/// Lets the index leave out the excluded words and authors, so that their messages need not be read. It keeps those with files,
/// because it also has the words of their addresses.
fn exclusions(index: &Connection, query: &Query) -> Result<String, IndexError> {
    let is_exact = |excluded: &&Query| {
        !excluded.needs_files
            && !excluded.needs_links
            && excluded.literals.is_empty()
            && excluded.from_imported.is_empty()
    };
    let mut without = String::new();
    for excluded in query.excluded.iter().filter(is_exact) {
        without.extend(
            conditions(index, excluded)?
                .into_iter()
                .flatten()
                .map(|condition| format!(" NOT ({condition} NOT {FILE_LINK_WORD})")),
        );
    }
    Ok(without)
}

fn is_excluded(query: &Query, message: &Message) -> bool {
    query.excluded_rooms.contains(&message.room)
        || query.excluded.iter().any(|excluded| {
            excluded.rooms.is_empty()
                && has_author(excluded, message)
                && matches_query(excluded, message)
        })
}

/// Returns `None` for an empty scope.
fn scope_condition(scope: &Scope, rids: &HashSet<Rid>) -> Option<String> {
    let rooms = rids.iter().map(|rid| words::room_tag(*rid));
    let sides = scope
        .directs_of
        .iter()
        .map(|uid| words::participant_tag(uid.as_str()));
    let places: Vec<String> = rooms.chain(sides).map(|word| phrase(&[word])).collect();
    (!places.is_empty()).then(|| any_of(places.into_iter()))
}

fn term_expression(index: &Connection, term: &Term) -> Result<Option<String>, IndexError> {
    let Some((last, before)) = term.words.split_last().filter(|_| term.prefix) else {
        return Ok(Some(phrase(&term.words)));
    };
    let begins = format!("{}*", phrase(&term.words));
    if last.chars().count() < TERM_CHARS_MIN {
        return Ok(Some(begins));
    }
    let mut select = index.prepare_cached(
        "SELECT term FROM terms WHERE term >= ?1 AND term < ?1 || char(1114111) LIMIT ?2",
    )?;
    let found = select.query_map((last, PREFIX_WORDS_MAX as i64 + 1), |row| {
        row.get::<_, String>(0)
    })?;
    let found: Vec<String> = found.collect::<Result<_, _>>()?;
    Ok(match found.len() {
        0 => None,
        1..=PREFIX_WORDS_MAX => {
            let phrases = found.into_iter().map(|word| {
                let mut words = before.to_vec();
                words.push(word);
                phrase(&words)
            });
            Some(any_of(phrases))
        }
        _ => Some(begins),
    })
}

/// Puts the words in quotes. The words themselves never contain a quote.
fn phrase(words: &[String]) -> String {
    format!("\"{}\"", words.join(" "))
}

fn any_of(phrases: impl Iterator<Item = String>) -> String {
    format!("({})", phrases.collect::<Vec<_>>().join(" OR "))
}

/// Returns the message at this position of the log. Returns `None` if the message is deleted, or if it is a duplicate:
/// another node accepted the same message earlier.
fn current_message(
    log: &Reader,
    place: StoredPosition,
) -> Result<Option<(Rid, Message)>, StoreError> {
    let mut select = log.conn().prepare_cached(&format!(
        "SELECT {MESSAGE_COLUMNS} FROM events e
         CROSS JOIN timeline t ON t.rid = e.rid AND t.ts = e.ts AND t.oid = e.oid AND t.seq = e.seq
         {MESSAGE_JOINS} WHERE e.oid = ?1 AND e.seq = ?2"
    ))?;
    let mut rows = select.query((place.oid, place.seq))?;
    let Some(row) = rows.next()? else {
        return Ok(None);
    };
    let message = read_message(log.conn(), log.interner(), row)?;
    let rid = row.get(3)?;
    Ok((!message.deleted).then_some((rid, message)))
}

fn is_in_scope(log: &Reader, scope: &Scope, rids: &HashSet<Rid>, rid: Rid) -> bool {
    let is_side = |uid| {
        log.room(rid)
            .is_ok_and(|room| room.other_side(uid).is_some())
    };
    rids.contains(&rid) || scope.directs_of.as_ref().is_some_and(is_side)
}

/// The index knows only the names of authors.
fn has_author(query: &Query, message: &Message) -> bool {
    query.from.is_empty()
        || query
            .from_imported
            .iter()
            .any(|(_, uid)| *uid == message.uid)
        || UserName::from_stored(&message.from).is_ok_and(|name| query.from.contains(&name.key()))
}

/// A file is found by its name, not by the words of its address.
fn matches_query(query: &Query, message: &Message) -> bool {
    let text = message.text.as_deref().unwrap_or_default();
    let matches = |text: &str| {
        let has_link = || {
            link_addresses(text)
                .iter()
                .any(|address| address.starts_with("http"))
        };
        query.matches(&words(text))
            && query
                .literals
                .iter()
                .all(|literal| text.to_lowercase().contains(literal))
            && (!query.needs_links || has_link())
    };
    let Some(id) = FileMessage::parse(message.id.as_str()) else {
        return !query.needs_files && matches(text);
    };
    let lacks_files = query.needs_files && id.attachments(text).is_empty();
    !lacks_files && matches(&id.without_addresses(text))
}
