//! Reads a progressive JPEG at an eighth of its size. Its first scans have the average of each block of 8 × 8 pixels, so
//! 50 megapixels take 7 MiB. Libraries keep all the other scans too, in 300 MiB.

use std::fs::File;
use std::io::{BufReader, Bytes, Read, Seek};

use image::{DynamicImage, GrayImage, Luma, Rgb, RgbImage};

const FRAME: u8 = 0xc2;
const HUFFMAN_TABLES: u8 = 0xc4;
const SCAN: u8 = 0xda;
const QUANTIZATION_TABLES: u8 = 0xdb;
const RESTART_INTERVAL: u8 = 0xdd;

/// The data of a file, by markers, segments or bits.
struct Input<'a> {
    bytes: Bytes<BufReader<&'a File>>,
    byte: u8,
    bits_left: u8,
}

/// The brightness, or one of the two colour differences.
struct Component {
    id: u8,
    /// The blocks that it has in each group, across and down.
    sampling: (usize, usize),
    quantization: usize,
    /// The blocks of a row.
    stride: usize,
    /// Empty until its scan was read.
    averages: Vec<u8>,
}

#[derive(Default)]
struct Frame {
    size: (usize, usize),
    sampling_max: (usize, usize),
    components: Vec<Component>,
    /// The first step of each quantization table.
    steps: [i64; 4],
    /// For each table of averages: how many codes have each length, and then their values.
    codes: [Vec<u8>; 4],
    restart_interval: usize,
}

/// `size` is the one that the caller has checked.
pub fn decode(mut file: &File, size: (u32, u32)) -> Option<DynamicImage> {
    file.rewind().ok()?;
    let mut input = Input {
        bytes: BufReader::new(file).bytes(),
        byte: 0,
        bits_left: 0,
    };
    let mut frame = Frame {
        size: (size.0 as usize, size.1 as usize),
        ..Frame::default()
    };
    while frame.components.is_empty()
        || frame
            .components
            .iter()
            .any(|component| component.averages.is_empty())
    {
        match input.marker()? {
            0x01 | 0xd0..=0xd9 => {}
            marker => frame.read(marker, &input.segment()?, &mut input)?,
        }
    }
    let at = |nth: usize, x: u32, y: u32| {
        let component = &frame.components[nth];
        let (across, down) = frame.sampling_max;
        let x = x as usize * component.sampling.0;
        let y = y as usize * component.sampling.1;
        component.averages[y / down * component.stride + x / across]
    };
    let colour = |x, y| {
        let [light, blue, red] = [0, 1, 2].map(|nth| f32::from(at(nth, x, y)));
        let blue = blue - 128.0;
        let red = red - 128.0;
        let differences = [1.402 * red, -0.344 * blue - 0.714 * red, 1.772 * blue];
        Rgb(differences.map(|difference| (light + difference).round() as u8))
    };
    let width = size.0.div_ceil(8);
    let height = size.1.div_ceil(8);
    Some(match frame.components.len() {
        3 => RgbImage::from_fn(width, height, colour).into(),
        _ => GrayImage::from_fn(width, height, |x, y| Luma([at(0, x, y)])).into(),
    })
}

impl Frame {
    fn read(&mut self, marker: u8, mut segment: &[u8], input: &mut Input<'_>) -> Option<()> {
        match marker {
            FRAME => self.read_components(segment)?,
            SCAN => self.read_scan(segment, input)?,
            RESTART_INTERVAL => {
                self.restart_interval = u16::from_be_bytes(*segment.first_chunk()?).into();
            }
            QUANTIZATION_TABLES => {
                while let [kind, first, second, ..] = *segment {
                    let (step, length) = match kind >> 4 {
                        0 => (first.into(), 65),
                        _ => (u16::from_be_bytes([first, second]), 129),
                    };
                    self.steps[usize::from(kind & 3)] = step.into();
                    segment = segment.get(length..)?;
                }
            }
            HUFFMAN_TABLES => {
                while let Some((kind, rest)) = segment.split_first() {
                    let values: usize = rest.get(..16)?.iter().copied().map(usize::from).sum();
                    let table;
                    (table, segment) = rest.split_at_checked(16 + values)?;
                    if kind >> 4 == 0 {
                        self.codes[usize::from(kind & 3)] = table.to_vec();
                    }
                }
            }
            _ => {}
        }
        Some(())
    }

    fn read_components(&mut self, segment: &[u8]) -> Option<()> {
        let ([8, _, _, _, _, 1 | 3], list) = segment.split_first_chunk()? else {
            return None;
        };
        let (list, _) = list.as_chunks::<3>();
        let sampling = |byte: u8| (usize::from(byte >> 4), usize::from(byte & 15));
        let samplings = || list.iter().map(|[_, byte, _]| sampling(*byte));
        let is_valid = samplings().all(|sampling| matches!(sampling, (1..=4, 1..=4)));
        (is_valid && list.len() <= 3 && self.components.is_empty()).then_some(())?;
        self.sampling_max = samplings().reduce(|a, b| (a.0.max(b.0), a.1.max(b.1)))?;
        let groups = self.groups((1, 1)).0;
        let component = |&[id, byte, table]: &[u8; 3]| Component {
            id,
            sampling: sampling(byte),
            quantization: usize::from(table & 3),
            stride: groups * sampling(byte).0,
            averages: Vec::new(),
        };
        self.components = list.iter().map(component).collect();
        Some(())
    }

    /// Returns the groups across and down, or with a component's sampling its blocks.
    fn groups(&self, sampling: (usize, usize)) -> (usize, usize) {
        (
            (self.size.0 * sampling.0).div_ceil(8 * self.sampling_max.0),
            (self.size.1 * sampling.1).div_ceil(8 * self.sampling_max.1),
        )
    }

    /// Leaves out the scans with details, and those that add the last bits to the averages.
    fn read_scan(&mut self, segment: &[u8], input: &mut Input<'_>) -> Option<()> {
        let (list, &[0, 0, shift @ 0..=13]) = segment.get(1..)?.split_last_chunk()? else {
            return Some(());
        };
        let mut members = Vec::new();
        for [id, tables] in list.as_chunks().0 {
            let is_unread_component =
                |component: &Component| component.id == *id && component.averages.is_empty();
            let nth = self.components.iter().position(is_unread_component)?;
            let rows = self.groups((1, 1)).1 * self.components[nth].sampling.1;
            self.components[nth].averages = vec![0; self.components[nth].stride * rows];
            members.push((nth, usize::from(tables >> 4 & 3), 0));
        }
        // A component that is alone in its scan has no groups.
        let is_alone = members.len() == 1;
        let sampling = self.components[members.first()?.0].sampling;
        let (across, down) = self.groups(if is_alone { sampling } else { (1, 1) });
        for group in 0..across * down {
            if group > 0 && group.is_multiple_of(self.restart_interval) {
                input.marker()?;
                members.iter_mut().for_each(|(_, _, last)| *last = 0);
            }
            for (nth, table, last) in &mut members {
                let component = &mut self.components[*nth];
                let (wide, high) = if is_alone { (1, 1) } else { component.sampling };
                for block in 0..wide * high {
                    *last = (*last + input.difference(&self.codes[*table])?).clamp(-4096, 4096);
                    let x = group % across * wide + block % wide;
                    let y = group / across * high + block / wide;
                    let value =
                        ((*last << shift) + (1 << shift) / 2) * self.steps[component.quantization];
                    component.averages[y * component.stride + x] =
                        (value / 8 + 128).clamp(0, 255) as u8;
                }
            }
        }
        Some(())
    }
}

impl Input<'_> {
    fn next(&mut self) -> Option<u8> {
        self.bytes.next()?.ok()
    }

    fn marker(&mut self) -> Option<u8> {
        self.bits_left = 0;
        let mut last = 0;
        loop {
            match (last, self.next()?) {
                (0xff, marker @ 0x01..=0xfe) => return Some(marker),
                (_, byte) => last = byte,
            }
        }
    }

    fn segment(&mut self) -> Option<Vec<u8>> {
        let length = u16::from_be_bytes([self.next()?, self.next()?]);
        (2..length).map(|_| self.next()).collect()
    }

    fn bit(&mut self) -> Option<u8> {
        if self.bits_left == 0 {
            self.byte = self.next()?;
            self.bits_left = 8;
            // A zero tells this byte from a marker.
            (self.byte != 0xff || self.next()? == 0).then_some(())?;
        }
        self.bits_left -= 1;
        Some(self.byte >> self.bits_left & 1)
    }

    /// Reads by how much an average differs from the one before: a Huffman code for the number of bits, and these bits.
    fn difference(&mut self, table: &[u8]) -> Option<i64> {
        let (counts, mut values) = table.split_at_checked(16)?;
        let mut code = 0;
        for count in counts.iter().copied().map(usize::from) {
            code = code * 2 + usize::from(self.bit()?);
            if code < count {
                let length = Some(values[code]).filter(|length| *length < 16)?;
                let bits =
                    (0..length).try_fold(0, |bits, _| Some(bits * 2 + i64::from(self.bit()?)))?;
                let is_negative = bits < (1 << length) / 2;
                return Some(bits - i64::from(is_negative) * ((1 << length) - 1));
            }
            code -= count;
            values = &values[count..];
        }
        None
    }
}
