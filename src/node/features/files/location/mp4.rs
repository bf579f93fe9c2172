//! Finds the location in an MP4 or QuickTime video. Phones write it into one box or one value, which can be
//! overwritten. Action cameras and drones record a GPS track between the pictures, which stays.

use std::fs::File;
use std::io;
use std::ops::Range;

use super::{
    BOXES_MAX, Blank, Finding, Part, READ_BYTES, XMP_LOCATIONS, contains, has_any, parts, read,
};

/// Maximum levels of boxes. The deepest that matters is the sixth.
const DEPTH_MAX: usize = 8;

/// Show a location in a box that is not understood: that of Android, 3GPP or Apple, or a camera's track.
const LOCATIONS: [&[u8]; 6] = [
    b"\xa9xyz",
    b"loci\0",
    b"location.ISO6709",
    b"gpmd\0",
    b"camm\0",
    b"djmd\0",
];

/// Bytes before the value in a `data` box: its type and its language.
const VALUE_HEAD_BYTES: u64 = 8;

struct Search<'a> {
    file: &'a File,
    finding: &'a mut Finding,
    /// Limits the work and the blanks for a hostile file.
    boxes_left: usize,
}

/// Searches these boxes of the top level.
pub(super) fn search<'a>(
    file: &File,
    top: impl Iterator<Item = &'a Part>,
    finding: &mut Finding,
) -> io::Result<()> {
    let mut search = Search {
        file,
        finding,
        boxes_left: BOXES_MAX,
    };
    let is_metadata = |part: &&Part| {
        matches!(
            &part.kind,
            b"moov" | b"uuid" | b"udta" | b"meta" | b"free" | b"skip"
        )
    };
    top.filter(is_metadata)
        .try_for_each(|part| search.visit(part, 0))
}

impl Search<'_> {
    fn visit(&mut self, part: &Part, depth: usize) -> io::Result<()> {
        let content = &part.content;
        match &part.kind {
            b"\xa9xyz" | b"loci" => self.remove(part),
            b"moov" | b"trak" | b"mdia" | b"minf" | b"stbl" | b"udta" | b"ilst"
                if depth < DEPTH_MAX =>
            {
                for child in self.children(content.clone())? {
                    self.visit(&child, depth + 1)?;
                }
            }
            b"meta" if depth < DEPTH_MAX => self.visit_meta(part, depth)?,
            // A dashcam's index of its track.
            b"gps " => self.finding.remains = true,
            // These tables of samples are long, and their numbers could spell a word by chance.
            b"stco" | b"co64" | b"stsz" | b"stsc" | b"stts" | b"ctts" | b"stss" => {}
            // An editor may leave the earlier metadata in unused space.
            b"free" | b"skip" => {
                if has_any(
                    self.file,
                    content,
                    &[&LOCATIONS[..], &XMP_LOCATIONS].concat(),
                )? {
                    self.remove(part);
                }
            }
            b"uuid" | b"XMP_" if has_any(self.file, content, &XMP_LOCATIONS)? => self.remove(part),
            _ => self.check_unknown(content)?,
        }
        Ok(())
    }

    /// `keys` lists the names of the values, and the kind of each box in `ilst` is a number in that list.
    fn visit_meta(&mut self, meta: &Part, depth: usize) -> io::Result<()> {
        let mut content = meta.content.clone();
        // MP4 has a version before the boxes, and QuickTime has none.
        if read(self.file, content.start..content.end.min(content.start + 4))? == [0; 4] {
            content.start += 4;
        }
        let children = self.children(content)?;
        let mut locations = Vec::new();
        if let Some(keys) = children.iter().find(|child| child.kind == *b"keys") {
            // A version and a count come first.
            let list = keys.content.end.min(keys.content.start + 8)..keys.content.end;
            for (number, key) in (1u32..).zip(self.children(list)?) {
                let name = key.content.start..key.content.end.min(key.content.start + READ_BYTES);
                if contains(&read(self.file, name)?, b"location") {
                    locations.push(number);
                }
            }
        }
        for child in &children {
            match &child.kind {
                b"keys" => {}
                b"ilst" => {
                    for item in self.children(child.content.clone())? {
                        if locations
                            .binary_search(&u32::from_be_bytes(item.kind))
                            .is_ok()
                        {
                            self.empty_values(&item)?;
                        } else {
                            self.visit(&item, depth + 2)?;
                        }
                    }
                }
                _ => self.visit(child, depth + 1)?,
            }
        }
        Ok(())
    }

    fn empty_values(&mut self, item: &Part) -> io::Result<()> {
        for value in self.children(item.content.clone())? {
            let Range { start, end } = value.content;
            self.finding
                .blanks
                .push(Blank::zeros(end.min(start + VALUE_HEAD_BYTES)..end));
        }
        Ok(())
    }

    /// Turns the box into unused space.
    fn remove(&mut self, part: &Part) {
        self.finding.blanks.extend([
            Blank {
                range: part.kind_at..part.kind_at + 4,
                start: b"free".to_vec(),
                filler: 0,
            },
            Blank::zeros(part.content.clone()),
        ]);
    }

    /// Returns the boxes in this stretch, and checks what follows a damaged one.
    fn children(&mut self, within: Range<u64>) -> io::Result<Vec<Part>> {
        let children = match self.boxes_left {
            0 => Vec::new(),
            _ => parts(self.file, within.clone()),
        };
        self.boxes_left = self.boxes_left.saturating_sub(children.len());
        self.finding.remains |= self.boxes_left == 0;
        let end = children
            .last()
            .map_or(within.start, |last| last.content.end);
        self.check_unknown(&(end..within.end))?;
        Ok(children)
    }

    fn check_unknown(&mut self, range: &Range<u64>) -> io::Result<()> {
        self.finding.remains |=
            has_any(self.file, range, &[&LOCATIONS[..], &XMP_LOCATIONS].concat())?;
        Ok(())
    }
}
