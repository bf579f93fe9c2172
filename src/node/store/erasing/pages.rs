//! Finds and overwrites what SQLite leaves in the unused space of a file's pages.
//!
//! With `secure_delete`, SQLite overwrites a row that is deleted or changed. But when it has moved the row to another
//! page before, the old page may keep a copy in its unallocated gap. Such a page is *unclean*. `VACUUM` would remove the
//! copies, but it writes the whole file, and nobody else can write meanwhile.

use std::ops::Range;
use std::sync::LazyLock;

use rusqlite::{Connection, OptionalExtension, Result};

/// Maximum pages that one step of a scan examines, and that it returns.
const PAGES_READ_MAX: u32 = 4 * 1024;
pub(super) const PAGES_WRITTEN_MAX: usize = 256;

/// SQLite leaves out the page that contains this byte, because it uses it for locks.
const LOCK_BYTE: usize = 1 << 30;

/// An overflow page begins with the number of the next one. From this number on, it could pass for the type of a page.
const CLEANABLE_PAGES_MAX: u32 = 1 << 25;

/// Returns whether this program's SQLite can rewrite single pages. `.cargo/config.toml` asks for that, but cargo reads
/// the file neither for `cargo install --git` nor for a program that uses this library.
pub(crate) fn has_page_access() -> bool {
    static HAS_TABLE: LazyLock<bool> = LazyLock::new(|| {
        Connection::open_in_memory()
            .is_ok_and(|conn| conn.prepare("SELECT 1 FROM sqlite_dbpage").is_ok())
    });
    *HAS_TABLE
}

/// Returns false if only `VACUUM` can wipe the file.
pub(in crate::store) fn can_clean_pages(conn: &Connection) -> Result<bool> {
    Ok(has_page_access() && pragma(conn, "page_count")? < i64::from(CLEANABLE_PAGES_MAX))
}

/// Returns some pages from `first` on that may be unclean, and the page with which to go on.
pub(in crate::store) fn scan_pages(
    conn: &Connection,
    first: u32,
) -> Result<(Vec<u32>, Option<u32>)> {
    let mut found = Vec::new();
    for number in first.. {
        if number - first == PAGES_READ_MAX || found.len() == PAGES_WRITTEN_MAX {
            return Ok((found, Some(number)));
        }
        match read_page(conn, number)? {
            Some(page) if looks_unclean(&page) => found.push(number),
            Some(_) => {}
            None => break,
        }
    }
    Ok((found, None))
}

/// Overwrites the unused space of these pages, within the open transaction. It reads each page again, because the page
/// may have changed since it was found.
pub(in crate::store) fn clean_pages(
    conn: &Connection,
    pages: impl IntoIterator<Item = u32>,
) -> Result<()> {
    if !can_clean_pages(conn)? {
        return Ok(());
    }
    let has_pointer_maps = pragma(conn, "auto_vacuum")? != 0;
    for number in pages {
        if let Some(mut page) = read_page(conn, number)?
            && looks_unclean(&page)
            && !(has_pointer_maps && is_pointer_map(number, page.len()))
        {
            let unused = unused_space(&page);
            page[unused].fill(0);
            conn.prepare_cached("UPDATE sqlite_dbpage SET data = ?2 WHERE pgno = ?1")?
                .execute((number, page))?;
        }
    }
    Ok(())
}

/// Returns whether the page is unclean. A pointer map can look so too.
pub(super) fn looks_unclean(page: &[u8]) -> bool {
    page[unused_space(page)]
        .iter()
        .fold(0, |bits, byte| bits | byte)
        != 0
}

pub(super) fn pragma(conn: &Connection, name: &str) -> Result<i64> {
    conn.pragma_query_value(None, name, |row| row.get(0))
}

fn read_page(conn: &Connection, number: u32) -> Result<Option<Vec<u8>>> {
    let mut select = conn.prepare_cached("SELECT data FROM sqlite_dbpage WHERE pgno = ?1")?;
    select.query_row([number], |row| row.get(0)).optional()
}

/// Returns the bytes between the cell pointers and the cells of a b-tree page, and no bytes for other pages. The file's
/// first page counts as another one: it has no rows but the tables' definitions.
/// See <https://www.sqlite.org/fileformat.html#b_tree_pages>.
fn unused_space(page: &[u8]) -> Range<usize> {
    let number = |at: usize| usize::from(u16::from_be_bytes([page[at], page[at + 1]]));
    let header = match page[0] {
        0x02 | 0x05 => 12,
        0x0a | 0x0d => 8,
        _ => return 0..0,
    };
    let pointers_end = header + 2 * number(3);
    let cells_start = number(5);
    if pointers_end <= cells_start && cells_start <= page.len() {
        pointers_end..cells_start
    } else {
        0..0
    }
}

/// Returns whether the page is a pointer map, whose first byte can look like the type of a b-tree page. The second page
/// is one, and another follows the pages that it describes with five bytes each.
fn is_pointer_map(number: u32, page_bytes: usize) -> bool {
    let number = number as usize;
    let period = page_bytes / 5 + 1;
    let is_due = |number: usize| number >= 2 && (number - 2).is_multiple_of(period);
    let lock_page = LOCK_BYTE / page_bytes + 1;
    is_due(number) || (number == lock_page + 1 && is_due(lock_page))
}
